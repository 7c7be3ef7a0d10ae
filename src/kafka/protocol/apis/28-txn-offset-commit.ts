/**
 * TxnOffsetCommit: commits a group's offsets as part of a transaction. Versions 0–6.
 * - 2: leader epochs
 * - 3: generation and member, by which the group fences zombies (KIP-447); flexible
 * - 4: TRANSACTION_ABORTABLE
 * - 5: adds the group to the transaction by itself (KIP-890)
 * - 6: topic ids in place of names (KIP-1319)
 */
import type { ResponseOf } from '../schema.ts';
import { arrayOfStructs, defineApi, int16, int32, int64, string, uuid } from '../schema.ts';

export const txnOffsetCommitApi = defineApi({
  key: 28,
  name: 'TxnOffsetCommit',
  versions: [0, 6],
  flexibleFrom: 3,
  request: {
    transactionalId: string(),
    groupId: string(),
    producerId: int64(),
    producerEpoch: int16(),
    generationId: int32({ since: 3, default: -1 }),
    memberId: string({ since: 3, default: '' }),
    groupInstanceId: string({ since: 3, nullable: true, default: null }),
    topics: arrayOfStructs({
      name: string({ until: 5 }),
      topicId: uuid({ since: 6 }),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32({ since: 2, default: -1 }),
        committedMetadata: string({ nullable: true }),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    topics: arrayOfStructs({
      name: string({ until: 5 }),
      topicId: uuid({ since: 6 }),
      partitions: arrayOfStructs({ partitionIndex: int32(), errorCode: int16() }),
    }),
  },
});

export type TxnOffsetCommitResponse = ResponseOf<typeof txnOffsetCommitApi>;
