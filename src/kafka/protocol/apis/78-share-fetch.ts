/**
 * ShareFetch: acquires records for a member of a share group, and can carry acknowledgements
 * (KIP-932). Session epoch 0 opens a share session, and −1 closes it. Versions 1–2.
 * - 2: a strict record limit (KIP-1206); lock renewal (KIP-1222)
 */
import {
  arrayOf,
  arrayOfStructs,
  bool,
  defineApi,
  int8,
  int16,
  int32,
  int64,
  records,
  string,
  struct,
  uuid,
} from '../schema.ts';

export const shareFetchApi = defineApi({
  key: 78,
  name: 'ShareFetch',
  versions: [1, 2],
  flexibleFrom: 0,
  request: {
    groupId: string({ nullable: true, default: null }),
    memberId: string({ nullable: true }),
    shareSessionEpoch: int32(),
    maxWaitMs: int32(),
    minBytes: int32(),
    maxBytes: int32({ default: 0x7fffffff }),
    maxRecords: int32(),
    batchSize: int32(),
    shareAcquireMode: int8({ since: 2, default: 0 }),
    isRenewAck: bool({ since: 2, default: false }),
    topics: arrayOfStructs({
      topicId: uuid(),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        acknowledgementBatches: arrayOfStructs({
          firstOffset: int64(),
          lastOffset: int64(),
          acknowledgeTypes: arrayOf(int8()),
        }),
      }),
    }),
    forgottenTopicsData: arrayOfStructs({ topicId: uuid(), partitions: arrayOf(int32()) }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    acquisitionLockTimeoutMs: int32(),
    responses: arrayOfStructs({
      topicId: uuid(),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
        acknowledgeErrorCode: int16(),
        acknowledgeErrorMessage: string({ nullable: true, default: null }),
        currentLeader: struct({ leaderId: int32(), leaderEpoch: int32() }),
        records: records({ nullable: true }),
        acquiredRecords: arrayOfStructs({
          firstOffset: int64(),
          lastOffset: int64(),
          deliveryCount: int16(),
        }),
      }),
    }),
    nodeEndpoints: arrayOfStructs({
      nodeId: int32(),
      host: string(),
      port: int32(),
      rack: string({ nullable: true, default: null }),
    }),
  },
});
