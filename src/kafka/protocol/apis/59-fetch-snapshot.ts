/**
 * FetchSnapshot: a replica of the quorum reads a part of its leader's snapshot (KIP-630).
 * Versions 0–1, all flexible.
 * - 1: the replica's directory id and the leader's endpoint (KIP-853)
 */
import {
  arrayOfStructs,
  defineApi,
  int16,
  int32,
  int64,
  records,
  string,
  struct,
  uint16,
  uuid,
} from '../schema.ts';

export const fetchSnapshotApi = defineApi({
  key: 59,
  name: 'FetchSnapshot',
  versions: [0, 1],
  flexibleFrom: 0,
  request: {
    clusterId: string({ nullable: true, default: null, tag: 0 }),
    replicaId: int32({ default: -1 }),
    maxBytes: int32({ default: 0x7fffffff }),
    topics: arrayOfStructs({
      name: string(),
      partitions: arrayOfStructs({
        partition: int32(),
        currentLeaderEpoch: int32(),
        snapshotId: struct({ endOffset: int64(), epoch: int32() }),
        position: int64(),
        replicaDirectoryId: uuid({ since: 1, tag: 0 }),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    topics: arrayOfStructs({
      name: string(),
      partitions: arrayOfStructs({
        index: int32(),
        errorCode: int16(),
        snapshotId: struct({ endOffset: int64(), epoch: int32() }),
        currentLeader: struct({ leaderId: int32(), leaderEpoch: int32() }, { tag: 0 }),
        size: int64(),
        position: int64(),
        unalignedRecords: records(),
      }),
    }),
    nodeEndpoints: arrayOfStructs(
      { nodeId: int32(), host: string(), port: uint16() },
      { since: 1, tag: 0 },
    ),
  },
});
