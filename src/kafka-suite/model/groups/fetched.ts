/** The offsets in an OffsetFetch response, for every version. */
import type { Offset } from '../../../base/ids.ts';
import type { offsetFetchApi } from '../../../kafka/protocol/apis/09-offset-fetch.ts';
import type { RequestOf, ResponseInput } from '../../../kafka/protocol/schema.ts';

export interface Fetched {
  readonly group: string;
  /** `orders-0`. */
  readonly partition: string;
  readonly index: number;
  /** -1 if nothing is committed. */
  readonly offset: Offset;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

/** Omits partitions and groups with an error. */
export function fetchedOffsets(said: {
  readonly request: unknown;
  readonly answer: unknown;
}): Fetched[] {
  const { groupId } = said.request as RequestOf<typeof offsetFetchApi>;
  const { errorCode, groups, topics = [] } = said.answer as ResponseInput<typeof offsetFetchApi>;
  const fetched: Fetched[] = [];
  for (const group of groups ?? [{ groupId, errorCode, topics }]) {
    if (group.errorCode) continue;
    for (const { name, partitions } of group.topics) {
      for (const one of partitions) {
        if (one.errorCode) continue;
        const { committedLeaderEpoch: leaderEpoch = -1, committedOffset: offset } = one;
        const [index, metadata] = [one.partitionIndex, one.metadata ?? ''];
        const partition = `${name}-${index}`;
        fetched.push({ group: group.groupId, partition, index, offset, leaderEpoch, metadata });
      }
    }
  }
  return fetched;
}
