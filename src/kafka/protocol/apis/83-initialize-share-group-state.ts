/**
 * InitializeShareGroupState: the group coordinator creates or resets the state of share-partitions
 * at the share coordinator (KIP-932). Version 0.
 */
import { arrayOfStructs, defineApi, int16, int32, int64, string, uuid } from '../schema.ts';

export const initializeShareGroupStateApi = defineApi({
  key: 83,
  name: 'InitializeShareGroupState',
  versions: [0, 0],
  flexibleFrom: 0,
  request: {
    groupId: string(),
    topics: arrayOfStructs({
      topicId: uuid(),
      partitions: arrayOfStructs({ partition: int32(), stateEpoch: int32(), startOffset: int64() }),
    }),
  },
  response: {
    results: arrayOfStructs({
      topicId: uuid(),
      partitions: arrayOfStructs({
        partition: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
      }),
    }),
  },
});
