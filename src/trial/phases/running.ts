/**
 * Implements each phase of a trial, such as set-up and healing, for a Kafka cluster and services.
 */

import { msToMicros, secondsToMicros } from '../../base/time.ts';
import type { Check } from '../../harness/check/check.ts';
import type { Promises } from '../../harness/check/ledger.ts';
import type { FaultRules } from '../../harness/faults/rules.ts';
import type { Backlog } from '../../harness/run/options.ts';
import { healthStepUs } from '../../harness/run/trial.ts';
import { pointSettings } from '../../harness/scenario/plan.ts';
import type { Running, Summary, TrialContext } from '../../harness/system.ts';
import { Inconclusive } from '../../harness/system.ts';
import type { PhaseName } from '../../harness/trace/record.ts';
import type { FinalWait } from '../../kafka-services/recovery/catch-up.ts';
import { isHandled } from '../../kafka-services/results/declare.ts';
import { lookAround } from '../../kafka-suite/checks/admin/look-around.ts';
import { ofAllElse, ofGroups } from '../../kafka-suite/checks/admin/questions/registry.ts';
import type { Proof } from '../../kafka-suite/checks/contract.ts';
import { readFinally } from '../../kafka-suite/checks/delivery/read-finally.ts';
import { groupsRest } from '../../kafka-suite/checks/groups/groups-rest.ts';
import { watchClosing } from '../../kafka-suite/checks/groups/members/calm-members.ts';
import { groupsCatchUp } from '../../kafka-suite/checks/groups/members/catch-up.ts';
import { promisesOf, reportUnder } from '../../kafka-suite/checks/guaranteed.ts';
import { sendsFinish } from '../../kafka-suite/checks/liveness/answers.ts';
import { brokerChangesComplete } from '../../kafka-suite/checks/liveness/broker-changes.ts';
import { Calm } from '../../kafka-suite/checks/liveness/calm.ts';
import { keepsHouse } from '../../kafka-suite/checks/liveness/keeps-house.ts';
import { limp } from '../../kafka-suite/checks/liveness/limp.ts';
import { watchFailOver, whyUnhealthy } from '../../kafka-suite/checks/liveness/recovery.ts';
import { staysQuiet } from '../../kafka-suite/checks/liveness/stays-quiet.ts';
import { transactionsFinish } from '../../kafka-suite/checks/transactions/progress.ts';
import { hasPlacement, topicsToCreate } from '../../kafka-suite/config/placement.ts';
import { resolveTarget } from '../../kafka-suite/faults/targets/registry.ts';
import type { KafkaEvents } from '../../kafka-suite/model/events.ts';
import type { Orders } from '../../kafka-suite/run/clients.ts';
import { closeMembers, startClients } from '../../kafka-suite/run/clients.ts';
import { ForeignClients } from '../../kafka-suite/run/foreign-clients.ts';
import { ShareGroups } from '../../kafka-suite/run/share-groups.ts';
import { administratorProgram } from '../../kafka-suite/workload/administrator.ts';
import { abilitiesOf } from '../../services/commands/abilities.ts';
import { hasPointFaults, namesLines } from '../../services/explore/survey.ts';
import { chaosEndOf } from '../../services/machines/fault-points.ts';
import { reportOnApache } from '../apache/differences.ts';
import { watchKnown } from '../apache/known/registry.ts';
import { properties } from '../checks/registry.ts';
import { kafkaFaultRules } from '../faults/rules.ts';
import type { Experiment, KafkaOptions, Setting } from '../run/experiment.ts';
import { RealNodeFacts } from '../run/node-facts.ts';
import { checkApplies, checkPlan } from '../scenario/check-plan.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { testsBrokers } from '../scenario/service-fields.ts';
import { observerOf, servicesOf } from '../services/make-services.ts';
import { outOfMemory } from '../services/memory.ts';
import {
  beginRecovery,
  finishServices,
  holdBackFault,
  startServices,
  watchServices,
} from '../services/service-phases.ts';
import { clusterParts } from './cluster-parts.ts';
import { checksBrokers, checksOf } from './create-checks.ts';
import { EarlyEnd } from './early-end.ts';
import { withHostDevices } from './host-devices.ts';
import { awaitedApis, overhear, subscribeObservers } from './overhear.ts';
import { summarize } from './summary.ts';

/** The time limit for each wait during set-up, such as for the topics to be created. */
const setUpWithinUs = secondsToMicros(60);
/** How long after a fault has ended a heartbeat that it delayed can still get a broker fenced. */
const aftermathUs = secondsToMicros(2);

export class KafkaRunning implements Running {
  readonly experiment: Experiment;
  readonly checks: Check<KafkaEvents>[];
  readonly faults: FaultRules;
  protected readonly usualFaults: FaultRules;
  promises: Promises;
  readonly isStrict: boolean;
  readonly isHopeless: Running['isHopeless'];
  readonly areFaultsOver: Running['areFaultsOver'];
  readonly isStuck = (): boolean => this.experiment.services?.recovery.hasRunOut === true;
  readonly earlyEnd: EarlyEnd | undefined;
  readonly warmUpDelayUs = (): number => this.experiment.services?.snapshotDelayUs ?? 0;
  readonly backlog = (): Backlog | undefined => this.experiment.services?.backlog;
  protected readonly options: KafkaOptions;
  protected readonly shareGroups: ShareGroups | undefined;
  readonly #calm: Calm;
  #hasRunOutOfMemory = false;
  #isIdlePhase = false;
  protected reportBacklogs = (): void => {};
  readonly #orders: Orders = {
    producersFinished: false,
    producersIdle: false,
    administrationFinished: false,
  };

  constructor(trial: TrialContext<Scenario, Plan>, options: KafkaOptions) {
    const experiment = experimentOf(trial, options);
    const { services, faultContext, scenario } = experiment;
    this.experiment = experiment;
    this.options = options;
    const hasWrongRules = experiment.plan.workload.wrongRules.length > 0;
    const isSwapped = hasWrongRules || (options.rules ?? options.clientRules) !== undefined;
    this.isStrict =
      !options.guaranteesOnly &&
      (options.strict !== false || isSwapped || scenario.brokerChecks === true);
    this.#calm = new Calm(experiment);
    this.checks = checksOf(
      experiment,
      this.#calm,
      options.apache !== undefined || checksBrokers(scenario, options),
      options.rules,
    );
    const { shareGroups } = experiment.plan.workload;
    this.shareGroups = shareGroups && new ShareGroups(experiment, shareGroups);
    this.checks.push(...(this.shareGroups?.checks ?? []));
    const rules: FaultRules = {
      ...kafkaFaultRules(faultContext, scenario.faults.kinds, awaitedApis(experiment)),
      awaitsRecovery: (fault) => holdBackFault(experiment, fault),
      // Whether to skip a fault because a comparison run is past its cut-off time for faults.
      // `late-start` is never skipped: it has kept its machine down so far, and must release it.
      isCutOff: ({ kind }) => faultContext.faultPoints.isCutOff && kind !== 'late-start',
    };
    const { simulatesDevices } = abilitiesOf(options.engine);
    this.usualFaults = simulatesDevices ? rules : withHostDevices(rules, experiment);
    this.faults = this.usualFaults;
    this.promises = promisesOf(experiment.guarantees, experiment.model, properties);
    this.areFaultsOver = chaosEndOf(experiment);
    const mayEndEarly = options.endsAtLoss || options.asksAbout !== undefined;
    this.earlyEnd = mayEndEarly ? new EarlyEnd(experiment, options) : undefined;
    this.isHopeless =
      services === null ? undefined : () => services.isHopeless || this.#isOutOfMemory();
  }

  listen(): void {
    subscribeObservers(this.experiment, this.options);
    overhear(this.experiment);
  }

  onPhase(phase: PhaseName): void {
    const orders = this.#orders;
    this.#isIdlePhase = phase === 'healing' && this.experiment.scenario.phases.healsIdle;
    orders.producersIdle = this.#isIdlePhase;
    orders.administrationFinished ||= phase === 'healing';
    orders.producersFinished ||= phase === 'final-reading';
  }

  onOverdue(isRunningOn: boolean): void {
    this.#orders.producersIdle = isRunningOn || this.#isIdlePhase;
  }

  async setUp(): Promise<void> {
    const { experiment } = this;
    const { nodes, scenario, world } = experiment;
    nodes.start(world);
    await this.createTopics();
    // Creating a topic waits for the brokers to be unfenced. If none was created, wait here.
    if (scenario.topics.every(({ createdByService }) => createdByService))
      await experiment.runWhile(() => this.whyUnhealthy() !== null, world.now + setUpWithinUs);
  }

  protected async createTopics(topics = topicsToCreate(this.experiment.scenario)): Promise<void> {
    const { experiment } = this;
    const { cluster, scenario, world } = experiment;
    let created: string | null | undefined;
    const onCreated = (problem: string | null): void => {
      created = problem;
    };
    const foreign = await ForeignClients.of(experiment);
    // An explicit replica placement names brokers, so they must register first.
    if (hasPlacement(scenario))
      await experiment.runWhile(() => this.whyUnhealthy() !== null, world.now + setUpWithinUs);
    const { shareGroups } = experiment.plan.workload;
    const administrator =
      (hasPlacement(scenario) ? null : foreign)?.administrator(onCreated) ??
      administratorProgram({ topics, shareGroups, bootstrap: cluster.bootstrap, onCreated });
    world.addMachine('admin').start(administrator);
    await experiment.runWhile(() => created === undefined, world.now + setUpWithinUs);
    if (created !== null)
      throw new Inconclusive(`the topics were not created: ${created ?? 'no response'}`);
  }

  async startLoad(warmUpBeganUs: number = 0): Promise<void> {
    await startClients(this.experiment, this.#orders, warmUpBeganUs);
    this.shareGroups?.start(() => this.#orders.administrationFinished);
    await startServices(this.experiment, this.#orders);
    beginRecovery(this.experiment, this.options);
  }

  onHealing(): () => void {
    const { cluster, world } = this.experiment;
    const arrivalUs = this.experiment.impairments.lastArrivalUs();
    // Postpone the steady-state checks until delayed messages have arrived, plus one fetch backoff:
    // a delayed response may be an error, after which a follower backs off.
    const restUs = msToMicros(cluster.nodes[0]!.config.settings.replicaFetchBackoffMs);
    if (arrivalUs > world.now + healthStepUs) this.#calm.putOff(arrivalUs + restUs);
    return watchFailOver(this.experiment);
  }

  async settle(): Promise<void> {
    const { experiment } = this;
    const { world, plan, times } = experiment;
    await brokerChangesComplete(experiment);
    if (plan.limp !== undefined) {
      // Before taking machines down, wait out any injected delay that began late in the chaos
      // phase.
      const heldUs = pointSettings(plan.points ?? []).map(({ maxUs }) => maxUs);
      const longestUs = Math.max(aftermathUs, ...heldUs);
      await experiment.runUntil(Math.max(world.now, times.healingUs + longestUs));
      if (this.whyUnhealthy() === null) {
        await limp(experiment, plan.limp);
        await experiment.awaitHealth(`${plan.limp.join(', ')} came back`);
      }
    }
    await groupsRest(experiment);
  }

  async drain(): Promise<void> {
    this.reportBacklogs = await groupsCatchUp(this.experiment);
    await this.shareGroups?.catchUp();
    await watchServices(this.experiment);
  }

  async finish(): Promise<void> {
    const { experiment } = this;
    const { history, services, times, world } = experiment;
    await finishServices(experiment, times.calmUs <= world.now, this.finalWait);
    const isHealthy = this.whyUnhealthy() === null;
    if (isHealthy && history.groups.stays.length > 0)
      await lookAround(experiment, 'operator', ofGroups);
    const checkClosing = watchClosing(experiment);
    await closeMembers(experiment);
    checkClosing();
    const isRead = await readFinally(experiment);
    this.reportBacklogs();
    services?.conclude(isHealthy && isRead && services.finalStop === 'checked');
    await sendsFinish(experiment);
    if (!isHealthy || !isRead) return;
    if (testsBrokers(experiment.scenario)) {
      await lookAround(experiment, 'auditor', ofAllElse);
      await keepsHouse(experiment);
      await staysQuiet(experiment);
    }
    await transactionsFinish(experiment);
    await this.shareGroups?.audit();
  }

  protected get finalWait(): FinalWait {
    const { shortWait, asksAbout } = this.options;
    return { shortWait, asksAbout, plannedEndUs: this.earlyEnd?.plannedEndUs };
  }

  summarize(): Summary {
    const summary = summarize(this.experiment);
    if (this.#hasRunOutOfMemory) return { ...summary, whyUnchecked: outOfMemory };
    const whyUnchecked = summary.whyUnchecked ?? this.shareGroups?.whyUnchecked;
    return { ...summary, whyUnchecked: whyUnchecked ?? this.#calm.whyUnchecked };
  }

  #isOutOfMemory(): boolean {
    this.#hasRunOutOfMemory ||= this.options.memory?.isExhausted() === true;
    return this.#hasRunOutOfMemory;
  }

  whyUnhealthy(): string | null {
    return whyUnhealthy(this.experiment);
  }

  state(): Proof {
    return this.experiment.model.standing.proof(null);
  }

  validateManual(plan: Plan): void {
    const { scenario } = this.experiment;
    checkPlan(scenario, plan);
    checkApplies(scenario, plan.faults.at(-1)!, `faults.${plan.faults.length - 1}`);
  }
}

function experimentOf(trial: TrialContext<Scenario, Plan>, options: KafkaOptions): Experiment {
  const parts = clusterParts(trial, options);
  const report = reportUnder(parts.guarantees, parts.model, trial.report);
  const scene = options.apache && {
    ...parts,
    trial,
    events: trial.channel<KafkaEvents>(),
    realNodes: new RealNodeFacts(),
  };
  if (scene) scene.realNodes.knownFindingOf = watchKnown(scene);
  const setting: Setting = {
    ...parts,
    ...(scene && { realNodes: scene.realNodes }),
    ...{ scenario: trial.scenario, world: trial.world, times: trial.times },
    given: trial.given,
    get plan() {
      return trial.plan;
    },
    events: trial.channel(),
    isolated: trial.isolated,
    report: scene
      ? reportOnApache(
          report,
          scene,
          options.apache!.version,
          abilitiesOf(options.engine),
          trial.scenario.breaks,
        )
      : report,
    faultReports: () => trial.faultReports(),
    plannedFor(machine, kind) {
      if (trial.scenario.faults.kinds.some(({ name }) => name === kind)) return [];
      const stage = {
        topology: parts.cluster.topology,
        view: parts.view,
        previousTarget: [],
        seen: [],
      };
      return trial.plan.faults.filter(
        (one) => one.kind === kind && resolveTarget(one.target, stage).includes(machine),
      );
    },
    runUntil: (time) => trial.runUntil(time),
    runWhile: (condition, limit) => trial.runWhile(condition, limit),
    recovers: (...given) => trial.recovers(...given),
    awaitHealth: (since) => trial.awaitHealth(since),
  };
  const findsPoints = options.findsPoints === true || hasPointFaults(trial.plan);
  const observer = observerOf(setting);
  const services = servicesOf(setting, observer, options.sourceRoot ?? null);
  if (services) services.load.onlyInputs = options.onlyInputs ?? [];
  return Object.assign(setting, {
    observer,
    services,
    commands: options.engine?.createRunner(trial.world, options.wantedStacks) ?? null,
    servers: options.servers,
    findsPoints,
    codeCounts: options.coverage?.countCode(options.sourceRoot),
    findsCallSites:
      findsPoints ||
      options.callSites === true ||
      namesLines(trial.plan) ||
      trial.scenario.expect.some(isHandled),
  });
}
