/** The share coordinator of one broker: a shard for each state partition that the broker leads. */

import type { LeaderEpoch } from '../../../base/ids.ts';
import { partitionOfKey } from '../../coordinator/partition-of-key.ts';
import type { StateTopic, StateTopicPlan } from '../../coordinator/state-topic.ts';
import { shareStateTopic } from '../../metadata/internal-topics.ts';
import type { PartitionState } from '../../metadata/state.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { LeadershipListener } from '../../replication/leader/leaderships.ts';
import type { ShareKey } from '../keys.ts';
import { coordinatorKey, stateInImage } from '../keys.ts';
import type { ShareSettings } from '../settings.ts';
import type { StateEnvironment } from './shard.ts';
import { StateShard } from './shard.ts';

export const shareTopicPlan = (settings: ShareSettings): StateTopicPlan => ({
  name: shareStateTopic,
  numPartitions: settings.shareCoordinatorStateTopicNumPartitions,
  replicationFactor: settings.shareCoordinatorStateTopicReplicationFactor,
  // Updates depend on earlier records with the same key, so the topic cannot be compacted.
  configs: [
    { name: 'cleanup.policy', value: 'delete' },
    { name: 'compression.type', value: 'producer' },
    { name: 'min.insync.replicas', value: String(settings.shareCoordinatorStateTopicMinIsr) },
    { name: 'retention.ms', value: '-1' },
    { name: 'retention.bytes', value: '-1' },
    { name: 'segment.bytes', value: String(settings.shareCoordinatorStateTopicSegmentBytes) },
  ],
  users: 'share group',
});

export class ShareCoordinator implements LeadershipListener {
  readonly #environment: StateEnvironment;
  readonly #topic: StateTopic;
  readonly #shards = new Map<number, StateShard>();

  constructor(environment: StateEnvironment, topic: StateTopic) {
    this.#environment = environment;
    this.#topic = topic;
  }

  gained(index: number, leaderEpoch: LeaderEpoch): void {
    this.lost(index);
    const led = this.#environment.replicas.led(shareStateTopic, index, leaderEpoch);
    const place = { topic: shareStateTopic, index, leaderEpoch };
    if (led !== null) this.#shards.set(index, new StateShard(this.#environment, place, led));
  }

  lost(index: number): void {
    const shard = this.#shards.get(index);
    this.#shards.delete(index);
    shard?.unload();
  }

  /** Returns null, and requests the state topic, if that does not exist yet. */
  partitionOf(key: string): PartitionState | null {
    const partitions = this.#environment.image.topicsByName.get(shareStateTopic)?.partitions ?? [];
    if (partitions.length > 0) return partitions[partitionOfKey(key, partitions.length)] ?? null;
    this.#topic.create();
    return null;
  }

  /** The shard that serves this share-partition, or an error code. */
  shardOf(key: ShareKey): StateShard | number {
    const shard = this.#shards.get(this.partitionOf(coordinatorKey(key))?.index ?? -1);
    if (shard === undefined) return errorCode.notCoordinator;
    if (shard.problem !== errorCode.none) return shard.problem;
    if (key.partition < 0) return errorCode.invalidRequest;
    return stateInImage(this.#environment.image, key) ? shard : errorCode.unknownTopicOrPartition;
  }
}
