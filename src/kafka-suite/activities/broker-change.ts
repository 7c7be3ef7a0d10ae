/**
 * The steps that adding and removing a broker share. Each step is repeated until it has succeeded,
 * and can start over after a restart of the admin client.
 */
import * as z from 'zod';
import type { Micros, NodeId } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { planJoin, ReplicaPlacement } from '../../kafka/client/admin/replica-plans.ts';
import { throttleConfigs } from '../../kafka/metadata/throttle-configs.ts';
import { brokerId } from '../config/size.ts';
import type { BrokerChange } from '../model/membership.ts';
import { duration } from './activity.ts';
import type { AdministratorActor, CommittedReplicas } from './actors.ts';

export const brokerChangeFields = {
  broker: brokerId,
  /** The replication throttle on both sides, in bytes per second. */
  throttle: z.int().min(1).max(Number.MAX_SAFE_INTEGER).nullable().default(null),
  /** The throttle is removed after this time, or else when the replicas have moved. */
  throttleForMs: duration.nullable().default(null),
};

export const throttleWords =
  '`throttle` limits the moves to that many bytes per second on each broker, for at most `throttleForMs`';

interface Planned {
  readonly kind: string;
  readonly broker: NodeId;
  readonly throttle: number | null;
  readonly throttleForMs: number | null;
}

const pollMs = 200;
const { leader, follower } = throttleConfigs;

export class BrokerChangeSteps {
  readonly #planned: Planned;
  readonly #actor: AdministratorActor;
  readonly #change: BrokerChange;
  readonly #throttleUntilUs: Micros;

  constructor(planned: Planned, actor: AdministratorActor) {
    this.#planned = planned;
    this.#actor = actor;
    this.#change = actor.controls.changeOf(planned.kind, planned.broker);
    const { throttle, throttleForMs } = planned;
    const forUs = throttleForMs === null ? Number.POSITIVE_INFINITY : msToMicros(throttleForMs);
    this.#throttleUntilUs = throttle === null ? -1 : actor.now() + forUs;
  }

  async until(step: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    this.#change.step = step;
    while (!(await isDone())) await this.#actor.wait(pollMs);
  }

  /** Reassigns partitions until `plan` has no more moves and none `isMoving`. */
  async move(plan: typeof planJoin, isMoving: (one: CommittedReplicas) => boolean): Promise<void> {
    const { controls, now } = this.#actor;
    await this.until('moving replicas', async () => {
      const partitions = controls.partitions();
      const targets = partitions.map(({ topic, partition, replicas, removing }) => {
        return { topic, partition, replicas: replicas.filter((one) => !removing.includes(one)) };
      });
      const moves = plan(targets, controls.members(), this.#planned.broker);
      if (moves.length === 0 && !partitions.some(isMoving)) return true;
      if (now() >= this.#throttleUntilUs) await this.#clearThrottle();
      else if (!(await this.#throttle(moves, partitions))) return false;
      for (const move of moves) if (!(await this.#reassign(move))) break;
      return false;
    });
    await this.until('removing the throttle', () => this.#clearThrottle());
  }

  async finish(): Promise<void> {
    const { kind, broker } = this.#planned;
    this.#change.isDone = true;
    await this.#actor.perform({ kind, about: { broker, step: 'done' } }, async () => {});
  }

  #reassign({ topic, partition, replicas }: ReplicaPlacement): Promise<boolean> {
    const { admin, perform } = this.#actor;
    return perform(
      {
        kind: this.#planned.kind,
        about: { topic, index: partition, replicas },
        change: { does: 'reassign', topic, partition, replicas },
      },
      (options) => admin.alterReassignments(topic, [{ partition, replicas }], options),
    );
  }

  /** Lists the replicas as Kafka's reassignment tool does: sources as leaders, new ones as followers. */
  async #throttle(
    moves: readonly ReplicaPlacement[],
    partitions: readonly CommittedReplicas[],
  ): Promise<boolean> {
    if (moves.length === 0) return true;
    for (const topic of new Set(moves.map((move) => move.topic))) {
      const sources: string[] = [];
      const added: string[] = [];
      for (const { partition, replicas, adding } of partitions.filter(
        (one) => one.topic === topic,
      )) {
        const move = moves.find((one) => one.topic === topic && one.partition === partition);
        const fresh = [
          ...adding,
          ...(move?.replicas.filter((one) => !replicas.includes(one)) ?? []),
        ];
        if (fresh.length === 0) continue;
        sources.push(...replicas.map((one) => `${partition}:${one}`));
        added.push(...fresh.map((one) => `${partition}:${one}`));
      }
      this.#change.throttledTopics.add(topic);
      const lists = { [leader.replicas]: sources.join(), [follower.replicas]: added.join() };
      if (!(await this.#configure('topic', topic, lists))) return false;
    }
    const rate = String(this.#planned.throttle);
    return this.#configure('broker', '', { [leader.rate]: rate, [follower.rate]: rate });
  }

  async #clearThrottle(): Promise<boolean> {
    const { throttledTopics } = this.#change;
    if (throttledTopics.size === 0) return true;
    if (!(await this.#configure('broker', '', { [leader.rate]: null, [follower.rate]: null })))
      return false;
    const lists = { [leader.replicas]: null, [follower.replicas]: null };
    for (const topic of throttledTopics) {
      const exists = this.#actor.controls.partitions().some((one) => one.topic === topic);
      if (exists && !(await this.#configure('topic', topic, lists))) return false;
      throttledTopics.delete(topic);
    }
    return true;
  }

  #configure(
    resource: 'topic' | 'broker',
    name: string,
    configs: Readonly<Record<string, string | null>>,
  ): Promise<boolean> {
    const { admin, perform } = this.#actor;
    return perform(
      {
        kind: this.#planned.kind,
        about: { [resource]: name, configs },
        change: { does: 'configure', resource, name, configs },
      },
      (options) => admin.alterConfigs({ type: resource, name }, configs, options),
    );
  }
}
