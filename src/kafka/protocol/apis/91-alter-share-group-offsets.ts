/**
 * AlterShareGroupOffsets: sets the start offsets of an empty share group (KIP-932). Version 0.
 */
import { arrayOfStructs, defineApi, int16, int32, int64, string, uuid } from '../schema.ts';

export const alterShareGroupOffsetsApi = defineApi({
  key: 91,
  name: 'AlterShareGroupOffsets',
  versions: [0, 0],
  flexibleFrom: 0,
  request: {
    groupId: string(),
    topics: arrayOfStructs({
      topicName: string(),
      partitions: arrayOfStructs({ partitionIndex: int32(), startOffset: int64() }),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    responses: arrayOfStructs({
      topicName: string(),
      topicId: uuid(),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
      }),
    }),
  },
});
