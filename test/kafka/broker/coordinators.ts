/** Brokers that coordinate every group and transaction, or none. */

import type { BrokerContext } from '../../../src/kafka/broker/context.ts';
import type { NodeSettings } from '../../../src/kafka/config.ts';
import type { GroupCoordinator } from '../../../src/kafka/group/coordinator.ts';
import type { Shard } from '../../../src/kafka/group/shard.ts';
import { metadataApi } from '../../../src/kafka/protocol/apis/03-metadata.ts';
import type { TransactionCoordinator } from '../../../src/kafka/transaction/coordinator.ts';
import { refusal } from '../../../src/kafka/transaction/decision.ts';
import type { TransactionShard } from '../../../src/kafka/transaction/shard.ts';
import { TransactionCluster } from '../transaction/cluster.ts';
import { contextWith, smallImage, standIn } from './ask.ts';

/** Broker 1 alone, with two partitions of `orders`; notes beside offsets have 4 units at most. */
export async function soleBroker(more: Partial<NodeSettings> = {}) {
  const settings = {
    offsetsTopicNumPartitions: 1,
    offsetsTopicReplicationFactor: 1,
    transactionStateLogNumPartitions: 1,
    transactionStateLogReplicationFactor: 1,
    transactionStateLogMinIsr: 1,
    groupInitialRebalanceDelayMs: 0,
    offsetMetadataMaxBytes: 4,
    ...more,
  };
  const cluster = await TransactionCluster.started({ brokers: [1], settings });
  await cluster.committed('g', 0);
  const [orders] = (await cluster.call(1, metadataApi, 12, { topics: [{ name: 'orders' }] }))
    .topics;
  return { cluster, topicId: orders!.topicId };
}

/** Its coordinators answer `code` to all; of their two shards the first is well, and empty. */
export function refusingWith(code: number): BrokerContext {
  const problems = [0, code];
  return contextWith({
    image: smallImage(),
    groups: standIn<GroupCoordinator>({
      shardOf: () => code,
      classicOf: () => code,
      consumerOf: () => code,
      partitionOf: () => null,
      shards: problems.map((problem) => standIn<Shard>({ problem, groups: new Map() })),
    }),
    transactions: standIn<TransactionCoordinator>({
      shardOf: () => code,
      step: (_id, _decide, done) => done(refusal(code)),
      shards: problems.map((problem) => standIn<TransactionShard>({ problem, *transactions() {} })),
    }),
  });
}

interface TopicCodes {
  readonly partitions: readonly { readonly errorCode: number }[];
}

export const codesOf = ({ topics }: { readonly topics: readonly TopicCodes[] }): number[][] =>
  topics.map(({ partitions }) => partitions.map(({ errorCode }) => errorCode));

/** What a commit says of one partition. */
export const offsetAt = (
  partitionIndex: number,
  committedOffset: number,
  committedMetadata: string | null = null,
) => ({ partitionIndex, committedOffset, committedLeaderEpoch: 3, committedMetadata });

/** What a fetch tells of `offsetAt`; of no offset where that is −1. */
export const toldAt = (partitionIndex: number, committedOffset = -1, metadata = '') => ({
  partitionIndex,
  committedOffset,
  committedLeaderEpoch: committedOffset < 0 ? -1 : 3,
  metadata,
  errorCode: 0,
});

/** With this a member of the consumer protocol joins. */
export const firstBeat = {
  groupId: 'new',
  memberId: 'm',
  memberEpoch: 0,
  rebalanceTimeoutMs: 10_000,
  subscribedTopicNames: ['orders'],
  topicPartitions: [],
};
