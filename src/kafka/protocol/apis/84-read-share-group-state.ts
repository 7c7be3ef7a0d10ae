/**
 * ReadShareGroupState: a partition's leader reads the state of share-partitions, and fences earlier
 * leaders (KIP-932). Version 0.
 */
import { arrayOfStructs, defineApi, int8, int16, int32, int64, string, uuid } from '../schema.ts';

export const readShareGroupStateApi = defineApi({
  key: 84,
  name: 'ReadShareGroupState',
  versions: [0, 0],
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
        startOffset: int64(),
        stateBatches: arrayOfStructs({
          firstOffset: int64(),
          lastOffset: int64(),
          deliveryState: int8(),
          deliveryCount: int16(),
        }),
      }),
    }),
  },
});
