/**
 * ReadShareGroupStateSummary: the start offsets of share-partitions (KIP-932). Versions 0–1.
 * - 1: the number of completed records, for the lag (KIP-1226)
 */
import { arrayOfStructs, defineApi, int16, int32, int64, string, uuid } from '../schema.ts';

export const readShareGroupStateSummaryApi = defineApi({
  key: 87,
  name: 'ReadShareGroupStateSummary',
  versions: [0, 1],
  flexibleFrom: 0,
  request: {
    groupId: string(),
    topics: arrayOfStructs({
      topicId: uuid(),
      partitions: arrayOfStructs({ partition: int32(), leaderEpoch: int32() }),
    }),
  },
  response: {
    results: arrayOfStructs({
      topicId: uuid(),
      partitions: arrayOfStructs({
        partition: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
        stateEpoch: int32(),
        leaderEpoch: int32(),
        startOffset: int64(),
        deliveryCompleteCount: int32({ since: 1, default: -1 }),
      }),
    }),
  },
});
