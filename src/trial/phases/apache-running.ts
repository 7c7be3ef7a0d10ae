/** A trial whose nodes are processes of Apache Kafka. */

import { msToMicros } from '../../base/time.ts';
import type { BaseFinding } from '../../harness/check/check.ts';
import type { About } from '../../harness/check/property.ts';
import type { FaultRules } from '../../harness/faults/rules.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { Inconclusive, type Summary, type TrialContext } from '../../harness/system.ts';
import type { Finding } from '../../kafka-suite/checks/contract.ts';
import { readFinally } from '../../kafka-suite/checks/delivery/read-finally.ts';
import { watchClosing } from '../../kafka-suite/checks/groups/members/calm-members.ts';
import { sendsFinish } from '../../kafka-suite/checks/liveness/answers.ts';
import { transactionsFinish } from '../../kafka-suite/checks/transactions/progress.ts';
import { topicsToCreate } from '../../kafka-suite/config/placement.ts';
import { closeMembers } from '../../kafka-suite/run/clients.ts';
import { type Abilities, abilitiesOf } from '../../services/commands/abilities.ts';
import { ApacheNodes } from '../apache/apache-nodes.ts';
import { isOfSwarm, simulatedPartOf, whySimulatedOnly } from '../apache/limits.ts';
import { topicFor } from '../apache/node-command.ts';
import { builtInDiagnostics, isChecked } from '../apache/unchecked.ts';
import { Upgrade } from '../apache/upgrade.ts';
import { properties } from '../checks/registry.ts';
import type { ApacheReport } from '../run/distribution.ts';
import type { KafkaOptions } from '../run/experiment.ts';
import { isBefore } from '../scenario/apache-versions.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { finishServices } from '../services/service-phases.ts';
import { KafkaRunning } from './running.ts';

const metadataLagUs = msToMicros(1_000);

export class ApacheRunning extends KafkaRunning {
  readonly nodes: ApacheNodes;
  readonly doubted = builtInDiagnostics;
  override readonly faults: FaultRules;
  override readonly isHopeless: () => boolean;
  /** Why the scenario can run only on simulated brokers. Null if it can run on Apache Kafka. */
  readonly whySkipped: string | null;
  readonly #can: Abilities;
  readonly #upgrade: Upgrade | undefined;

  constructor(trial: TrialContext<Scenario, Plan>, options: KafkaOptions) {
    super(trial, options);
    const { experiment } = this;
    this.#can = abilitiesOf(options.engine);
    this.whySkipped = whySimulatedOnly(experiment.scenario, this.#can, options.apache!.version);
    // A skipped trial starts no Kafka node, so remove all checks.
    if (this.whySkipped !== null) this.checks.length = 0;
    this.nodes = new ApacheNodes(experiment, options.apache!);
    this.#upgrade = options.apache!.upgrade && new Upgrade(experiment, this.nodes);
    this.isHopeless = () => this.nodes.problem !== null || experiment.services?.isHopeless === true;
    const { isGuaranteed } = this.promises;
    this.promises = {
      ...this.promises,
      isGuaranteed: (one, place) => this.#isChecked(one) && isGuaranteed(one, place),
    };
    const usual = this.usualFaults;
    this.faults = {
      ...usual,
      place: (fault, machines) => {
        const part = simulatedPartOf({ kind: fault.kind }, this.#can);
        if (
          part === null ||
          !machines.some((one) => experiment.cluster.topology.nodes.includes(one))
        )
          return usual.place(fault, machines);
        return { counted: [], injected: [], affected: [], reason: `${part} needs the simulation` };
      },
    };
  }

  #isChecked(property: { readonly name: string }): boolean {
    return isChecked(property, this.#can, this.experiment.scenario.breaks);
  }

  knownFindingOf(property: string, finding: BaseFinding): string | undefined {
    const ofCluster = { ...finding, partition: null } as Finding<About>;
    return this.experiment.realNodes!.knownFindingOf(property, ofCluster);
  }

  override async setUp(): Promise<void> {
    const { experiment, nodes } = this;
    const why = this.whySkipped;
    if (why !== null) throw new Inconclusive(`skipped on Apache Kafka, because ${why}`);
    if (experiment.scenario.apache?.upgrade && !this.#upgrade)
      throw new InvalidInputError('apache.upgrade: it needs two releases, as in --kafka 3.9:4.4');
    await nodes.start();
    const topics = topicsToCreate(experiment.scenario);
    await this.createTopics(topics.map((one) => topicFor(one, this.options.apache!.version)));
    await experiment.awaitHealth('the topics were created');
    // Wait for the brokers to learn of the new topics. Before KIP-1166, that happens only when
    // their pending metadata fetch ends. The built-in clients retry, but a service may exit.
    if (experiment.services && isBefore(this.options.apache!.version, '4.1'))
      await experiment.runUntil(experiment.world.now + metadataLagUs);
  }

  /** Starts the load, and begins the warm-up period only now, after the Kafka nodes' start-up. */
  override async startLoad(): Promise<void> {
    const { world, scenario } = this.experiment;
    const warmUs = world.now + msToMicros(scenario.phases.warmUpMs);
    await super.startLoad(world.now);
    await this.experiment.runUntil(Math.max(world.now, warmUs + this.warmUpDelayUs()));
    this.#upgrade?.start(this.options.apache!);
  }

  override async settle(): Promise<void> {
    await this.#upgrade?.complete();
    await super.settle();
  }

  override async finish(): Promise<void> {
    const { experiment } = this;
    const { services, times, world } = experiment;
    await finishServices(experiment, times.calmUs <= world.now, {});
    const isHealthy = this.whyUnhealthy() === null;
    const checkClosing = watchClosing(experiment);
    await closeMembers(experiment);
    checkClosing();
    const isRead = await readFinally(experiment);
    this.reportBacklogs();
    services?.conclude(isHealthy && isRead && services.finalStop === 'checked');
    await sendsFinish(experiment);
    if (!isHealthy || !isRead) return;
    await transactionsFinish(experiment);
    await this.shareGroups?.audit();
  }

  override summarize(): Summary {
    const summary = super.summarize();
    if (this.whySkipped !== null) return { ...summary, extra: {} };
    const { plan, scenario } = this.experiment;
    const planned = plan.faults.flatMap((one) => simulatedPartOf(one, this.#can) ?? []);
    const generated = (scenario.swarm && scenario.faults.random?.kinds) || [];
    const apacheKafka: ApacheReport = {
      version: this.options.apache!.version,
      notChecked: properties.flatMap((one) => (this.#isChecked(one) ? [] : one.name)),
      notInjected: [...new Set([...planned, ...generated.filter((kind) => !isOfSwarm(kind))])],
      ...(this.#upgrade && {
        upgrade: { version: this.options.apache!.upgrade!.version, steps: this.#upgrade.steps },
      }),
    };
    const whyUnchecked = this.nodes.problem ?? summary.whyUnchecked;
    return { ...summary, whyUnchecked, extra: { ...summary.extra, apacheKafka } };
  }
}
