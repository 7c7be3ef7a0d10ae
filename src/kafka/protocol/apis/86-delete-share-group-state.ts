/**
 * DeleteShareGroupState: the group coordinator deletes the state of share-partitions (KIP-932).
 * Version 0.
 */
import { arrayOfStructs, defineApi, int16, int32, string, uuid } from '../schema.ts';

export const deleteShareGroupStateApi = defineApi({
  key: 86,
  name: 'DeleteShareGroupState',
  versions: [0, 0],
  flexibleFrom: 0,
  request: {
    groupId: string(),
    topics: arrayOfStructs({ topicId: uuid(), partitions: arrayOfStructs({ partition: int32() }) }),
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
