/**
 * WriteTxnMarkers: a transaction coordinator has partitions' leaders write how transactions ended.
 * Versions 1–2, both flexible.
 * - 2: the protocol of the transaction, by which a leader checks the marker's epoch (KIP-1228)
 */
import type { RequestOf, ResponseOf } from '../schema.ts';
import {
  arrayOf,
  arrayOfStructs,
  bool,
  defineApi,
  int8,
  int16,
  int32,
  int64,
  string,
} from '../schema.ts';

export const writeTxnMarkersApi = defineApi({
  key: 27,
  name: 'WriteTxnMarkers',
  versions: [1, 2],
  flexibleFrom: 1,
  request: {
    markers: arrayOfStructs({
      producerId: int64(),
      producerEpoch: int16(),
      /** True: committed. */
      transactionResult: bool(),
      topics: arrayOfStructs({ name: string(), partitionIndexes: arrayOf(int32()) }),
      coordinatorEpoch: int32(),
      transactionVersion: int8({ since: 2, default: 0 }),
    }),
  },
  response: {
    markers: arrayOfStructs({
      producerId: int64(),
      topics: arrayOfStructs({
        name: string(),
        partitions: arrayOfStructs({ partitionIndex: int32(), errorCode: int16() }),
      }),
    }),
  },
});

export type WriteTxnMarkersRequest = RequestOf<typeof writeTxnMarkersApi>;
export type WriteTxnMarkersResponse = ResponseOf<typeof writeTxnMarkersApi>;
