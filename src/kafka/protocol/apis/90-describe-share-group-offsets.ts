/**
 * DescribeShareGroupOffsets: the start offsets of share groups (KIP-932). Versions 0–1.
 * - 1: the lag (KIP-1226)
 */
import {
  arrayOf,
  arrayOfStructs,
  defineApi,
  int16,
  int32,
  int64,
  string,
  uuid,
} from '../schema.ts';

export const describeShareGroupOffsetsApi = defineApi({
  key: 90,
  name: 'DescribeShareGroupOffsets',
  versions: [0, 1],
  flexibleFrom: 0,
  request: {
    groups: arrayOfStructs({
      groupId: string(),
      topics: arrayOfStructs(
        { topicName: string(), partitions: arrayOf(int32()) },
        { nullable: true },
      ),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    groups: arrayOfStructs({
      groupId: string(),
      topics: arrayOfStructs({
        topicName: string(),
        topicId: uuid(),
        partitions: arrayOfStructs({
          partitionIndex: int32(),
          startOffset: int64(),
          leaderEpoch: int32(),
          lag: int64({ since: 1, default: -1 }),
          errorCode: int16(),
          errorMessage: string({ nullable: true, default: null }),
        }),
      }),
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
    }),
  },
});
