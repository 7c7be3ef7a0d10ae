/**
 * ShareAcknowledge: acknowledges acquired records in a share session (KIP-932). Session epoch −1
 * closes the session. Versions 1–2.
 * - 2: lock renewal (KIP-1222)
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
  string,
  struct,
  uuid,
} from '../schema.ts';

export const shareAcknowledgeApi = defineApi({
  key: 79,
  name: 'ShareAcknowledge',
  versions: [1, 2],
  flexibleFrom: 0,
  request: {
    groupId: string({ nullable: true, default: null }),
    memberId: string({ nullable: true }),
    shareSessionEpoch: int32(),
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
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    acquisitionLockTimeoutMs: int32({ since: 2 }),
    responses: arrayOfStructs({
      topicId: uuid(),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
        currentLeader: struct({ leaderId: int32(), leaderEpoch: int32() }),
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
