/**
 * BeginQuorumEpoch: a new quorum leader tells the voters that it leads. Versions 0–1.
 * - 1: flexible, the intended voter, endpoints of the leader (KIP-853)
 */
import { leaderEndpoints, quorumEpochResponse } from '../quorum-fields.ts';
import { arrayOfStructs, defineApi, int32, string, uuid } from '../schema.ts';

export const beginQuorumEpochApi = defineApi({
  key: 53,
  name: 'BeginQuorumEpoch',
  versions: [0, 1],
  flexibleFrom: 1,
  request: {
    clusterId: string({ nullable: true, default: null }),
    voterId: int32({ since: 1, default: -1 }),
    topics: arrayOfStructs({
      topicName: string(),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        voterDirectoryId: uuid({ since: 1 }),
        leaderId: int32(),
        leaderEpoch: int32(),
      }),
    }),
    leaderEndpoints,
  },
  response: quorumEpochResponse,
});
