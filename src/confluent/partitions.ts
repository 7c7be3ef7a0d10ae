/** Lists of partitions, as the addon takes them from JavaScript and gives them back. */
import type { OffsetToCommit } from '../kafka/client/group/offset-requests.ts';
import type { TopicPartition } from '../kafka/client/group/topic-partition.ts';

export const logicalOffsets = {
  OFFSET_BEGINNING: -2,
  OFFSET_END: -1,
  OFFSET_STORED: -1000,
  OFFSET_INVALID: -1001,
} as const;

export const noOffset = logicalOffsets.OFFSET_INVALID;

/** An offset that is not a number is 0, as in the addon. That includes a numeric string. */
export function partitionFrom(given: unknown): OffsetToCommit {
  const { topic, partition, offset, leaderEpoch, metadata } = Object(given);
  if (!topic || typeof partition !== 'number' || partition === -1)
    throw new Error('Invalid topic partition provided');
  return {
    topic: String(topic),
    partition: partition | 0,
    offset: typeof offset === 'number' ? Math.trunc(offset) || 0 : 0,
    leaderEpoch: typeof leaderEpoch === 'number' ? leaderEpoch | 0 : -1,
    ...(typeof metadata === 'string' && { metadata }),
  };
}

export function partitionsFrom(given: unknown): OffsetToCommit[] {
  if (!Array.isArray(given)) throw new Error('Need to specify an array of topic partitions');
  return given.map(partitionFrom);
}

export function partitionForJs(given: TopicPartition & Partial<OffsetToCommit>): object {
  const { topic, partition, offset = noOffset, metadata, leaderEpoch = -1 } = given;
  return {
    ...(offset !== noOffset && { offset }),
    ...(metadata && { metadata }),
    partition,
    topic,
    ...(leaderEpoch >= 0 && { leaderEpoch }),
  };
}

/** The form that the rebalance and commit callbacks get. */
export const partitionForEvent = (given: TopicPartition & { offset?: number }): object => ({
  topic: given.topic,
  partition: given.partition,
  ...((given.offset ?? -1) >= 0 && { offset: given.offset }),
});
