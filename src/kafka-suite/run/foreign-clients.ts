/**
 * Clients of npm in the places of ours: the same machines, the same workload, the same history. The
 * programs that use them stand in `scenarios/clients/`.
 */

import { fileURLToPath } from '../../base/paths.ts';
import { microsToMs } from '../../base/time.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { Program } from '../../host/host.ts';
import { resolve } from '../../node-runtime/loader/resolve.ts';
import type { GroupMember } from '../config/group.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import { foreignClients, type Workload } from '../config/workload.ts';
import type { ProducerRole } from '../workload/producer.ts';
import { MemberRecorder, sendRecorder } from '../workload/workload-module.ts';
import type { ClusterSetting } from './setting.ts';

const folder = new URL('../../../scenarios/clients/', import.meta.url);

/** Throws InvalidInputError where the package of the scenario's client is not installed. */
export function checkClient({ workload: { client } }: Pick<ClusterScenario, 'workload'>): void {
  if (client === undefined) return;
  const name = foreignClients[client];
  try {
    resolve(name, fileURLToPath(new URL(`${client}.mjs`, folder)), 'import');
  } catch {
    throw new InvalidInputError(
      `workload.client: the package ${name} is not installed: npm install --save-dev ${name}`,
    );
  }
}

export class ForeignClients {
  readonly #experiment: ClusterSetting;
  readonly #nodeProgram: typeof import('../../node-runtime/node-program.ts').nodeProgram;
  #sessions = 0;

  private constructor(
    experiment: ClusterSetting,
    nodeProgram: typeof import('../../node-runtime/node-program.ts').nodeProgram,
  ) {
    this.#experiment = experiment;
    this.#nodeProgram = nodeProgram;
  }

  /** Null where the clients are ours. */
  static async of(experiment: ClusterSetting): Promise<ForeignClients | null> {
    if (experiment.plan.workload.client === undefined) return null;
    const { nodeProgram } = await import('../../node-runtime/node-program.ts');
    return new ForeignClients(experiment, nodeProgram);
  }

  administrator(onCreated: (problem: string | null) => void): Program {
    const topics = this.#experiment.scenario.topics.filter((one) => !one.createdByService);
    return this.#program('administrator', 'admin', this.#experiment.plan.workload, () => ({
      topics,
      created: () => onCreated(null),
    }));
  }

  producer({ index, workload, finished, beganUs }: ProducerRole): Program {
    const recorder = sendRecorder(this.#recorder, { index, acks: workload.acks });
    const { world } = this.#experiment;
    const sinceChaosMs = () => microsToMs(world.now - beganUs);
    const given = () => ({ finished, sinceChaosMs, send: recorder() });
    return this.#program('producer', `p${index}`, workload, given);
  }

  member(member: GroupMember, consumer: number): Program {
    const { plan, scenario } = this.#experiment;
    const topics = member.group.topics ?? scenario.topics.map(({ name }) => name);
    const nextSession = () => this.#sessions++;
    const recorder = () =>
      new MemberRecorder(this.#recorder, member, consumer, topics, nextSession);
    const own = { group: member.group, topics };
    return this.#program(
      'member',
      member.machine,
      plan.workload,
      () => ({ member: recorder() }),
      own,
    );
  }

  get #recorder() {
    const { history, world } = this.#experiment;
    return { history, now: () => world.now };
  }

  #program(
    role: 'administrator' | 'producer' | 'member',
    clientId: string,
    workload: Workload,
    provide: () => object,
    own: object = {},
  ): Program {
    const { cluster, scenario } = this.#experiment;
    const brokers = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`);
    const topics = scenario.topics.map(({ name }) => name);
    const settings = { ...workload, clientId, brokers, topics, ...own };
    return this.#nodeProgram({
      entry: new URL(`${role}.mjs`, folder),
      provide: { 'ordeal:workload': () => ({ settings, ...provide() }) },
    });
  }
}
