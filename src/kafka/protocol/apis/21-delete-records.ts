/** DeleteRecords: all below an offset, −1: all that is committed. Versions 0–2; 2 is flexible. */
import {
  arrayOfStructs,
  defineApi,
  int16,
  int32,
  int64,
  type RequestOf,
  string,
} from '../schema.ts';

export const deleteRecordsApi = defineApi({
  key: 21,
  name: 'DeleteRecords',
  versions: [0, 2],
  flexibleFrom: 2,
  request: {
    topics: arrayOfStructs({
      name: string(),
      partitions: arrayOfStructs({ partitionIndex: int32(), offset: int64() }),
    }),
    timeoutMs: int32(),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    topics: arrayOfStructs({
      name: string(),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        lowWatermark: int64({ default: -1 }),
        errorCode: int16(),
      }),
    }),
  },
});

export type DeleteRecordsRequest = RequestOf<typeof deleteRecordsApi>;
