/**
 * The transactions of one broker: a shard for each partition of `__transaction_state` that it
 * leads. Requests find the shard of their transactional id here, or the code with which its clients
 * look for the coordinator again.
 */
import type { LeaderEpoch } from '../../base/ids.ts';
import { partitionOfKey } from '../coordinator/partition-of-key.ts';
import type { StateTopic } from '../coordinator/state-topic.ts';
import type { MetadataImage, PartitionState } from '../metadata/image.ts';
import { transactionsTopic } from '../metadata/internal-topics.ts';
import { pass } from '../points.ts';
import { errorCode } from '../protocol/errors.ts';
import type { LeadershipListener } from '../replication/leader/leaderships.ts';
import { type Decide, type OnAnswer, refusal } from './decision.ts';
import { type ShardEnvironment, TransactionShard } from './shard.ts';

export class TransactionCoordinator implements LeadershipListener {
  readonly #environment: ShardEnvironment;
  readonly #image: MetadataImage;
  readonly #topic: Pick<StateTopic, 'create'>;
  readonly #shards = new Map<number, TransactionShard>();

  constructor(
    environment: ShardEnvironment,
    image: MetadataImage,
    topic: Pick<StateTopic, 'create'>,
  ) {
    this.#environment = environment;
    this.#image = image;
    this.#topic = topic;
  }

  gained(index: number, leaderEpoch: LeaderEpoch): void {
    this.lost(index);
    const led = this.#environment.replicas.led(transactionsTopic, index, leaderEpoch);
    if (led === null) return;
    this.#shards.set(index, new TransactionShard(this.#environment, index, leaderEpoch, led));
  }

  lost(index: number): void {
    const shard = this.#shards.get(index);
    if (shard === undefined) return;
    this.#shards.delete(index);
    pass(this.#environment.host, 'transactions-unloaded', () => shard.unload());
  }

  /** The shard that keeps this id, ready to serve; or the code that its clients are told. */
  shardOf(transactionalId: string): TransactionShard | number {
    const partition = this.partitionOf(transactionalId);
    if (partition === null) return errorCode.coordinatorNotAvailable;
    const shard = this.#shards.get(partition.index);
    if (shard === undefined) return errorCode.notCoordinator;
    return shard.problem === errorCode.none ? shard : shard.problem;
  }

  /** Decides about one id where this broker coordinates it; `done` hears the answer once. */
  step(transactionalId: string, decide: Decide, done: OnAnswer): void {
    const shard = this.shardOf(transactionalId);
    if (typeof shard === 'number') done(refusal(shard));
    else shard.step(transactionalId, decide, done);
  }

  /** By metadata; null, and asked for, where the topic is not there yet. */
  partitionOf(transactionalId: string): PartitionState | null {
    const partitions = this.#image.topicsByName.get(transactionsTopic)?.partitions ?? [];
    if (partitions.length === 0) {
      this.#topic.create();
      return null;
    }
    return partitions[partitionOfKey(transactionalId, partitions.length)] ?? null;
  }

  /** All that are led here, by partition. */
  get shards(): readonly TransactionShard[] {
    return [...this.#shards.values()].sort((a, b) => a.index - b.index);
  }
}
