/**
 * The parts of one trial, made and joined: its world and cluster, what is seen of them, the faults
 * and the judge. Each observation of a node goes from here to all who follow the cluster, and here
 * virtual time goes on. Nothing runs yet.
 */
import type { Micros } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import { msToMicros } from '../../base/time.ts';
import { Judge } from '../../harness/check/judge.ts';
import { ClocksUnderFault } from '../../harness/faults/controls/clocks.ts';
import { DisksUnderFault } from '../../harness/faults/controls/disks.ts';
import { LinkFaults } from '../../harness/faults/controls/links.ts';
import { Supervisor } from '../../harness/faults/controls/supervisor.ts';
import { FaultExecutor } from '../../harness/faults/executor.ts';
import type { Hand } from '../../harness/run/hand.ts';
import { chanceOf, planOfScenario } from '../../harness/scenario/regression.ts';
import type { Coverage } from '../../harness/search/coverage/coverage.ts';
import type { ClientRules } from '../../kafka/client/rules.ts';
import type { Observation } from '../../kafka/observation.ts';
import { listenToRpc, type RpcEvent } from '../../kafka/rpc/tap.ts';
import { spinning } from '../../node-runtime/process/spinning.ts';
import { EscapeError } from '../../sim/guard.ts';
import { longestTailUs } from '../../sim/latency.ts';
import { SimRandom } from '../../sim/random.ts';
import type { DigestRecording, TraceSink } from '../../sim/trace.ts';
import { World } from '../../sim/world.ts';
import { TopicDirectory } from '../activities/topic-directory.ts';
import type { OwnJudging } from '../checks/contract.ts';
import { calmSendsChecker } from '../checks/liveness/calm-sends.ts';
import { skewMs } from '../checks/liveness/convergence.ts';
import { promisesChecker } from '../checks/liveness/promises.ts';
import { promptWithinMs } from '../checks/liveness/prompt-within.ts';
import { promptnessChecker } from '../checks/liveness/promptness.ts';
import { converges, unhandledException } from '../checks/liveness/properties.ts';
import { neverSpins } from '../checks/old/processes.ts';
import type { PropertyName } from '../checks/registry.ts';
import { type ClusterPlan, latencyOf, planCluster } from '../config/cluster.ts';
import { resultTopics } from '../config/group.ts';
import type { Guarantees } from '../config/guarantees.ts';
import { guaranteesOf } from '../config/guarantees-of.ts';
import { configured, type Plan } from '../config/plan.ts';
import { checkPlan, checkScenario } from '../config/relations/check-plan.ts';
import type { Scenario } from '../config/scenario.ts';
import { nodeSettings } from '../config/settings.ts';
import { leastTransactionTimeoutMs } from '../config/workload.ts';
import type { Arena } from '../faults/arena.ts';
import { findsDamage } from '../faults/damage.ts';
import { drawPlan } from '../generate/draw.ts';
import { longestHoldAt } from '../generate/points.ts';
import { History } from '../history/history.ts';
import { ClusterView } from '../model/cluster-view.ts';
import { Incarnations, topicOf } from '../model/incarnations.ts';
import { SimStorage } from '../model/stored/storage.ts';
import { Wholeness } from '../model/wholeness.ts';
import type { RulesOnTrial } from '../search/coverage/decisions.ts';
import type { Observer } from '../services/observe/observer.ts';
import type { Services } from '../services/services.ts';
import { checkClient } from './foreign-clients.ts';
import { observerOf, servicesOf } from './make-services.ts';
import { Nodes, type NodesWatch } from './nodes.ts';
import { overhear } from './overhear.ts';
import { checkEntries } from './own-machines.ts';

export interface TrialOptions extends Partial<RulesOnTrial> {
  /** A saved or edited plan in place of the seed's own. */
  readonly plan?: Plan | null;
  /** Is told every event and what follows from it. */
  readonly trace?: TraceSink | null;
  /** Is given a way to ask for virtual time while the trial runs, and one to end it by throwing. */
  readonly watch?: ((now: () => Micros, end: (reason: Error) => void) => void) | undefined;
  /**
   * Ends the trial as soon as this property is found broken, with what is known by then; `anything`:
   * as soon as any is that the scenario's clients may not break, and its cause could be seen.
   */
  readonly until?: PropertyName | 'anything' | null;
  /**
   * Another future: the same up to a moment, at which all faults end for good. From there on the
   * world's chance is that of this seed.
   */
  readonly future?: { readonly fromUs: Micros; readonly seed: string } | null;
  /** Strikes by hand while chaos lasts, and says when that is over. */
  readonly hand?: Hand | null;
  /** Keeps the digest after each event, for comparing two runs. */
  readonly recordDigests?: boolean;
  /** Is told what the trial reaches; without it marks cost next to nothing. */
  readonly coverage?: Coverage | null;
  /** Instruments the services' code, so that violations name its lines. The digest is the same. */
  readonly callSites?: boolean;
  /** Source paths in results are relative to this folder, if they are below it. */
  readonly sourceRoot?: string;
}

/** The trial ends there, and is judged by what is known: code threw, or enough was seen. */
export class EndsEarly extends Error {}

export class Experiment {
  readonly scenario: Scenario;
  readonly seed: string;
  /** What somebody does by hand is added to it. */
  plan: Plan;
  readonly world: World;
  readonly cluster: ClusterPlan;
  readonly nodes: Nodes;
  readonly view = new ClusterView();
  readonly incarnations = new Incarnations();
  readonly history = new History(this.incarnations);
  readonly directory: TopicDirectory;
  readonly guarantees: Guarantees;
  readonly judge: Judge;
  readonly arena: Arena;
  readonly faults: FaultExecutor;
  readonly digests: DigestRecording | null;
  readonly coverage: Coverage | null;
  readonly clientRules: Partial<ClientRules>;
  readonly hand: Hand | null;
  readonly observer: Observer;
  /** Null for a scenario without `machines`, `load` or `expect`. */
  readonly services: Services | null;
  readonly findsCallSites: boolean;
  /** Set when the services get their last SIGTERM; `checked` if the cluster is healthy then. */
  finalStop: 'checked' | 'unchecked' | null = null;
  /** Virtual time at which chaos begins; −1 until it does. */
  chaosUs: Micros = -1;
  readonly #until: PropertyName | 'anything' | null;
  #future: TrialOptions['future'];
  readonly #isTraced: boolean;
  /** From when on all was well again, and load went on; Infinity until then. */
  calmUs: Micros = Number.POSITIVE_INFINITY;
  /** When the last InitProducerId came that was given up: it fences who has asked again since. */
  lateFencingUs: Micros = 0;
  /** Until when nodes feel a fault that has ended, though the cluster may look whole. */
  #aftermathUs: Micros = 0;
  /** From when on no fault is at work. */
  healingUs: Micros = Number.POSITIVE_INFINITY;
  #requests: Map<string, number> | null = null;
  /** Thrown by the judge and whoever else watches, within an event of the code on trial. */
  #ownError: unknown = null;

  constructor(scenario: Scenario, seed: string, options: TrialOptions) {
    checkScenario(scenario);
    const worldSeed = chanceOf(scenario, seed);
    this.seed = seed;
    const own = planOfScenario(scenario);
    const given = own === null ? null : { ...own, scenario: scenario.name, seed };
    this.plan =
      options.plan ?? given ?? drawPlan(scenario, seed, new SimRandom(worldSeed, 'plan/'));
    this.scenario = configured(scenario, this.plan);
    checkPlan(this.scenario, this.plan);
    checkClient(this.scenario);
    checkEntries(this.scenario);
    this.coverage = options.coverage ?? null;
    const { rules, clientRules = {} } = this.coverage?.rules(options) ?? options;
    this.clientRules = clientRules;
    this.hand = options.hand ?? null;
    this.#until = options.until ?? null;
    this.#future = options.future;
    this.#isTraced = options.trace !== undefined && options.trace !== null;
    const { chance } = this.plan;
    const luck = chance === undefined ? worldSeed : `${worldSeed}/${chance}`;
    this.world = worldOf(this.scenario, luck, options.trace ?? null);
    this.digests = options.recordDigests === true ? this.world.recordDigests() : null;
    this.cluster = planCluster(this.scenario);
    const { roster, voters } = this.cluster;
    this.directory = new TopicDirectory(this.scenario.topics, resultTopics(this.plan.workload));
    const settings = nodeSettings(this.scenario.cluster.settings);
    this.guarantees = guaranteesOf(this.scenario, this.plan);
    this.judge = new Judge(voters, this.guarantees, {
      storage: new SimStorage((node) => this.world.machine(roster.machineOf(node)).disk),
      incarnations: this.incarnations,
      deletableBelow: (partition) => this.history.operations.deletableBelow(partition),
      timeouts: {
        quorumFetchMs: settings.controllerQuorumFetchTimeoutMs,
        replicaLagMs: settings.replicaLagTimeMaxMs,
        brokerSessionMs: (node) =>
          this.nodes.settingsOf(roster.machineOf(node)).brokerSessionTimeoutMs,
        queuedMs: longestHoldAt('request-queued', this.plan.points),
      },
      own: this.#judging(),
    });
    const supervisor = new Supervisor(this.world);
    const watch: NodesWatch = {
      observe: (seen, boot) => this.#observe(seen, boot),
      started: (node, former) => this.judge.started(node, former),
    };
    this.nodes = new Nodes(this.cluster, this.scenario, supervisor, watch, rules);
    this.arena = this.#arena(supervisor);
    this.faults = new FaultExecutor(this.arena, this.scenario.faults.kinds);
    this.findsCallSites = options.callSites === true;
    this.observer = observerOf(this);
    this.services = servicesOf(this, options.sourceRoot ?? null);
    options.watch?.(
      () => this.world.now,
      (reason) => this.world.end(reason),
    );
  }

  /** Has what happens counted and told from now on, until what it returns is called. */
  listen(): () => void {
    const endCount = this.coverage?.begin(this.scenario.sometimes, this.arena);
    const isHeard = this.coverage !== null || this.#isTraced;
    const endListening = isHeard ? listenToRpc((event) => this.#observeRpc(event)) : null;
    const endReading = overhear(this);
    return () => {
      endReading();
      endCount?.();
      endListening?.();
    };
  }

  /**
   * Counts the requests that each machine sends to each other one from now on, by `b1 Fetch b2`,
   * until what it returns is called.
   */
  countRequests(): () => ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    this.#requests = counts;
    const isHeard = this.coverage !== null || this.#isTraced;
    const endListening = isHeard ? null : listenToRpc((event) => this.#observeRpc(event));
    return () => {
      endListening?.();
      this.#requests = null;
      return counts;
    };
  }

  /** What the trial was to go on until has been seen. */
  get isEnough(): boolean {
    if (this.services?.isHopeless === true) return true;
    if (this.#until === null) return false;
    return this.#until === 'anything'
      ? this.judge.hasFoundCause(this.scenario.mayBreak, this.world.now)
      : this.judge.hasFound(this.#until);
  }

  get #mayEndEarly(): boolean {
    return this.#until !== null || this.services !== null;
  }

  async runUntil(time: Micros): Promise<void> {
    const future = this.#future ?? null;
    if (future !== null && future.fromUs <= time) {
      this.#future = null;
      await this.runUntil(Math.max(future.fromUs, this.world.now));
      this.world.random.reseed(future.seed);
      this.faults.endAll();
    }
    if (!this.#mayEndEarly) await this.world.runUntil(time);
    else await this.world.runWhile(() => !this.isEnough, time);
    this.#endEarly();
  }

  async runWhile(condition: () => boolean, limit: Micros): Promise<void> {
    const isWanted = this.#mayEndEarly ? () => condition() && !this.isEnough : condition;
    await this.world.runWhile(isWanted, limit);
    this.#endEarly();
  }

  /** For processes of code that is not ours: how they end stands in the history. */
  readonly onForeignExit =
    (machine: string) =>
    (code: number, reason: string): void => {
      const atUs = this.world.now;
      atRisk(neverSpins);
      this.history.processes.ends.push({ machine, atUs, code, reason });
      if (reason !== spinning) return;
      const ended = { is: 'exception', atUs, machine, name: 'ended', message: reason } as const;
      this.judge.report(neverSpins, {
        about: { machine },
        atUs,
        partition: null,
        evidence: [ended],
      });
    };

  reportNotConverged(obstacle: string): void {
    this.judge.report(converges, {
      about: { obstacle },
      atUs: this.world.now,
      partition: null,
      evidence: this.judge.standing(null),
    });
  }

  /** A fault that has ended is felt until then: the calm does not begin before. */
  putOffCalm(untilUs: Micros): void {
    this.#aftermathUs = Math.max(this.#aftermathUs, untilUs);
  }

  #judging(): OwnJudging {
    const { judge, promises } = this.scenario;
    const calmUs = () => Math.max(this.calmUs, this.#aftermathUs);
    const inTime = promisesChecker(promises, calmUs);
    const prompt = promptnessChecker(promptWithinMs(this.scenario), calmUs);
    const served = calmSendsChecker({
      fromUs: () =>
        allowsForNetwork(this.scenario)
          ? Math.max(calmUs(), this.lateFencingUs)
          : Number.POSITIVE_INFINITY,
      isServed: (topic) => this.#isServed(topic),
      // One coordinator notes its beginning, and the next may look at that by another clock.
      transactionTimeoutUs: () =>
        msToMicros(
          leastTransactionTimeoutMs(this.scenario.workload) - skewMs(this.cluster, this.world),
        ),
    });
    return { ...judge, checkers: [...judge.checkers, inTime, prompt, served] };
  }

  #isServed(topic: string): boolean {
    const { everNamed, partitions } = this.view;
    // Where it was made anew with fewer, a record may have been meant for one that is gone.
    const isWhole = [...everNamed].every((name) => topicOf(name) !== topic || partitions.has(name));
    // Else an idempotent producer may miss what went before its next batch.
    const { topics } = guaranteesOf(this.scenario, this.plan);
    return isWhole && topics.get(topic)?.cleanElections === true;
  }

  #arena(supervisor: Supervisor): Arena {
    const { roster, nodes } = this.cluster;
    const watched = nodes.map(({ machine, config: { nodeId, roles } }) => {
      return { machine, nodeId, isBroker: roles.broker };
    });
    return {
      world: this.world,
      roster,
      view: this.view,
      wholeness: new Wholeness(
        this.world,
        this.view,
        supervisor,
        watched,
        findsDamage(this.scenario.cluster.settings),
      ),
      supervisor,
      links: new LinkFaults(),
      requests: this.nodes.requests,
      disks: new DisksUnderFault(),
      clocks: new ClocksUnderFault(),
      reconfigure: (machine, settings) => this.nodes.reconfigure(machine, settings),
      onDiskReplaced: (machine) => this.judge.diskReplaced(this.cluster.nodeOf(machine)),
    };
  }

  #observe(observation: Observation, boot: number): void {
    try {
      this.#watch(observation, boot);
    } catch (error) {
      this.#ownError ??= error;
      throw error;
    }
  }

  #watch(observation: Observation, boot: number): void {
    // A node survives a bug that a request brings to light; a trial does not.
    if (observation.kind === 'request-failed') this.world.fail(observation.error);
    this.view.observe(observation);
    this.arena.wholeness.observe(observation);
    this.faults.observe(observation);
    this.judge.observe(observation, this.world.now, boot);
    this.observer.observe(observation);
    this.coverage?.observe(observation);
    if (this.#isTraced) this.#trace(observation);
  }

  /** Apart from what runs untraced too: its closure would cost that a context each time. */
  #trace(observation: Observation): void {
    const machine = this.cluster.roster.machineOf(observation.node);
    this.world.tell(machine, () => ({ is: 'observation', observation }));
  }

  #observeRpc(event: RpcEvent): void {
    if (this.#requests !== null && event.step === 'asked') {
      const { api, machine, peer } = event;
      const which = `${machine} ${api} ${peer}`;
      this.#requests.set(which, (this.#requests.get(which) ?? 0) + 1);
    }
    this.coverage?.rpc(event);
    if (!this.#isTraced) return;
    const { machine, step, peer, api, version, correlationId, errors, failure } = event;
    const exchange = { is: 'rpc', step, peer, api, version, correlationId, errors, failure };
    this.world.tell(machine, () => exchange);
  }

  #endEarly(): void {
    const { failure, failedOn, now: atUs } = this.world;
    if (failure === null) {
      if (this.isEnough) throw new EndsEarly();
      return;
    }
    if (failedOn === null || this.#ownError !== null || failure instanceof EscapeError) {
      failure.message += ` (scenario ${this.scenario.name}, seed ${this.seed}, t=${atUs} us, event ${this.world.events})`;
      throw failure;
    }
    const { name, message } = failure;
    const about = { machine: failedOn, message: `${name}: ${message}` };
    const thrown = { is: 'exception', atUs, machine: failedOn, name, message } as const;
    this.judge.report(unhandledException, { about, atUs, partition: null, evidence: [thrown] });
    throw new EndsEarly();
  }
}

function worldOf({ network }: Scenario, seed: string, trace: TraceSink | null): World {
  const latency = latencyOf(network);
  return new World({ seed, tieBreak: 'random', splitWrites: true, trace, network: { latency } });
}

/**
 * Requests with a short time-out may run out of it on the way, again and again; and a few segments
 * that take the heavy tail may use up all the time that a record has.
 */
function allowsForNetwork({ network, workload }: Scenario): boolean {
  const wayUs = network.latencyUs + network.jitterUs;
  return (
    msToMicros(workload.requestTimeoutMs) > 50 * wayUs &&
    msToMicros(workload.deliveryTimeoutMs) > 5 * longestTailUs(latencyOf(network))
  );
}
