/**
 * DeleteShareGroupOffsets: deletes an empty share group's state for topics (KIP-932). Version 0.
 */
import { arrayOfStructs, defineApi, int16, int32, string, uuid } from '../schema.ts';

export const deleteShareGroupOffsetsApi = defineApi({
  key: 92,
  name: 'DeleteShareGroupOffsets',
  versions: [0, 0],
  flexibleFrom: 0,
  request: { groupId: string(), topics: arrayOfStructs({ topicName: string() }) },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    responses: arrayOfStructs({
      topicName: string(),
      topicId: uuid(),
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
    }),
  },
});
