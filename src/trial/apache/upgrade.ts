/**
 * Rolls a cluster to another release as an operator does: one node at a time, the controllers
 * first, and each only when the cluster is healthy. The load and the faults go on meanwhile.
 */

import { secondsToMicros } from '../../base/time.ts';
import { Inconclusive } from '../../harness/system.ts';
import type { Program } from '../../host/host.ts';
import { KafkaClient } from '../../kafka/client/client.ts';
import type { ApacheKafka } from '../run/distribution.ts';
import type { Experiment } from '../run/experiment.ts';
import type { ApacheNodes } from './apache-nodes.ts';

const stepUs = 250_000;
/** Each mixed state serves the load for this long. */
const restUs = secondsToMicros(1);
const stepsWithinUs = secondsToMicros(90);
const metadataVersion = 'metadata.version';

export class Upgrade {
  /** What it has done, for the result. */
  readonly steps: string[] = [];
  readonly #experiment: Experiment;
  readonly #nodes: ApacheNodes;
  /** What it waits for; null when it is over. */
  #awaited: string | null = 'its start';

  constructor(experiment: Experiment, nodes: ApacheNodes) {
    this.#experiment = experiment;
    this.#nodes = nodes;
  }

  start(from: ApacheKafka): void {
    const steps = this.#run(from, from.upgrade!);
    const next = (): void => {
      this.#awaited = steps.next().value ?? null;
      if (this.#awaited !== null) this.#experiment.world.schedule(stepUs, 'upgrade', next);
    };
    next();
  }

  /** Call it after the faults. Throws Inconclusive if a healthy cluster does not go on. */
  async complete(): Promise<void> {
    const experiment = this.#experiment;
    while (this.#awaited !== null) {
      const { length } = this.steps;
      const isWaiting = (): boolean => this.#awaited !== null && this.steps.length === length;
      await experiment.runWhile(isWaiting, experiment.world.now + stepsWithinUs);
      if (!isWaiting()) continue;
      await experiment.awaitHealth(`the upgrade began to wait for ${this.#awaited}`);
      throw new Inconclusive(`the upgrade still waits for ${this.#awaited}`);
    }
  }

  *#run(from: ApacheKafka, to: ApacheKafka): Generator<string, undefined> {
    const { cluster, scenario, world } = this.#experiment;
    const { upgrade: end = 'finalize' } = scenario.apache ?? {};
    const all = cluster.nodes
      .toSorted((a, b) => +a.config.roles.broker - +b.config.roles.broker)
      .map(({ machine }) => machine);
    const staying = end === 'stop-halfway' ? Math.floor(cluster.bootstrap.length / 2) : 0;
    for (const name of all.slice(0, all.length - staying)) yield* this.#roll(name, to);
    for (const name of end === 'roll-back' ? all.toReversed() : []) yield* this.#roll(name, from);
    if (end !== 'finalize') return;
    const state = { problem: 'no response' as string | null };
    world.addMachine('upgrade_features').start(this.#raisingFeatures(state));
    while (state.problem !== null) yield `its features: ${state.problem}`;
    yield* this.#rest();
  }

  *#roll(name: string, release: ApacheKafka): Generator<string> {
    const { world, faultContext, impairments } = this.#experiment;
    const machine = world.machine(name);
    yield* this.#health();
    const { incarnation } = machine;
    this.#nodes.use(name, release);
    // A spare broker that is off gets the release when it is added.
    if (machine.state === 'running') {
      const period = {
        kind: 'restart',
        machines: [name],
        affected: [name],
        fromUs: world.now,
        toUs: Infinity,
      };
      impairments.unplanned.push(period);
      machine.stop();
      while (machine.incarnation === incarnation && faultContext.health.isInUse(name))
        yield `the shutdown of ${name}`;
      yield* this.#health();
      period.toUs = world.now;
      yield* this.#rest();
    }
    this.#did(`${name} runs ${release.version}`);
  }

  *#health(): Generator<string> {
    const { health } = this.#experiment.faultContext;
    for (let why = health.obstacle(); why !== null; why = health.obstacle())
      yield `a healthy cluster: ${why}`;
  }

  *#rest(): Generator<string> {
    yield* this.#health();
    for (let leftUs = restUs; leftUs > 0; leftUs -= stepUs) yield 'the load';
  }

  #did(step: string): void {
    this.steps.push(step);
    this.#experiment.world.note('upgrade', step);
  }

  /** `kraft.version` stays, because raising it replaces the static quorum. */
  #raisingFeatures(state: { problem: string | null }): Program {
    return (host) => {
      const client = new KafkaClient({
        host,
        clientId: 'upgrade',
        bootstrap: this.#experiment.cluster.bootstrap,
      });
      const raised = new Set(['kraft.version']);
      const raise = async (): Promise<void> => {
        const admin = client.admin();
        const features = await admin.describeFeatures();
        // The other features depend on it.
        features.sort((a, b) => +(b.name === metadataVersion) - +(a.name === metadataVersion));
        for (const { name, level, highest } of features) {
          if (raised.has(name) || level >= highest) continue;
          await admin.updateFeature(name, highest, 'upgrade');
          raised.add(name);
          this.#did(`${name} is ${highest}`);
        }
        state.problem = null;
        client.close();
      };
      const attempt = (): void =>
        void raise().catch((error: Error) => {
          state.problem = error.message;
          host.timers.after(restUs, attempt);
        });
      attempt();
      return { stop: () => host.exit(0, 'asked to stop') };
    };
  }
}
