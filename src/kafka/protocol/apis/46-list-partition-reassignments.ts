/**
 * ListPartitionReassignments: which partitions are changing their replicas (KIP-455). Version 0,
 * flexible.
 */
import type { RequestOf } from '../schema.ts';
import { arrayOf, arrayOfStructs, defineApi, int16, int32, string } from '../schema.ts';

export const listPartitionReassignmentsApi = defineApi({
  key: 46,
  name: 'ListPartitionReassignments',
  versions: [0, 0],
  flexibleFrom: 0,
  request: {
    timeoutMs: int32({ default: 60_000 }),
    /** Null: all partitions. */
    topics: arrayOfStructs(
      { name: string(), partitionIndexes: arrayOf(int32()) },
      { nullable: true, default: null },
    ),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16({ default: 0 }),
    errorMessage: string({ nullable: true, default: null }),
    topics: arrayOfStructs({
      name: string(),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        replicas: arrayOf(int32()),
        addingReplicas: arrayOf(int32()),
        removingReplicas: arrayOf(int32()),
      }),
    }),
  },
});

export type ListPartitionReassignmentsRequest = RequestOf<typeof listPartitionReassignmentsApi>;
