/**
 * The `simple` assignor of KIP-932. Every partition gets a member and every member a partition, so
 * partitions are shared if members outnumber them. Members keep their partitions where the balance
 * allows it.
 */

import type { TopicIdPartition } from '../../share/keys.ts';
import { partitionKey } from '../../share/keys.ts';
import type { ShareValue } from './records.ts';

export type ShareAssignment = ShareValue<'target'>['topicPartitions'];
export type ShareTopic = ShareValue<'topics'>['initializedTopics'][number];

export interface Subscriber {
  readonly topics: readonly string[];
  readonly previous: ShareAssignment;
}

export const placesOf = (topics: Readonly<ShareAssignment>): TopicIdPartition[] =>
  topics.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, partition })),
  );

/** Returns the assignment of each member, in the order of `members`. */
export function assignShares(
  members: readonly Subscriber[],
  topics: readonly ShareTopic[],
): ShareAssignment[] {
  const assigned = members.map(() => new Set<string>());
  const readersOf = ({ topicName }: ShareTopic): number[] =>
    [...members.keys()].filter((at) => members[at]!.topics.includes(topicName));
  // Topics with the same subscribers are balanced together.
  for (const pool of Map.groupBy(topics, (topic) => readersOf(topic).join()).values()) {
    const readers = readersOf(pool[0]!);
    const previous = readers.map((at) => placesOf(members[at]!.previous).map(partitionKey));
    for (const [at, keys] of balance(placesOf(pool).map(partitionKey), previous).entries())
      for (const key of keys) assigned[readers[at]!]!.add(key);
  }
  return assigned.map((keys) =>
    topics.flatMap(({ topicId, partitions: all }) => {
      const partitions = all.filter((partition) => keys.has(partitionKey({ topicId, partition })));
      return partitions.length === 0 ? [] : [{ topicId, partitions }];
    }),
  );
}

function balance(keys: readonly string[], previous: readonly (readonly string[])[]): Set<string>[] {
  const sharing = Math.ceil(previous.length / keys.length);
  const total = sharing * keys.length;
  const vacancies = new Map(keys.map((key) => [key, sharing]));
  const quota = Math.floor(total / previous.length);
  let extras = total % previous.length;
  const shares = previous.map((had) => {
    const kept = had.filter((key) => vacancies.get(key)).slice(0, quota + (extras > 0 ? 1 : 0));
    if (kept.length > quota) extras--;
    for (const key of kept) vacancies.set(key, vacancies.get(key)! - 1);
    return new Set(kept);
  });
  for (const [key, count] of vacancies) {
    const lightest = shares.filter((share) => !share.has(key)).sort((a, b) => a.size - b.size);
    for (const share of lightest.slice(0, count)) share.add(key);
  }
  return shares;
}
