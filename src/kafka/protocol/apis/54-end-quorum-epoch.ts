/**
 * EndQuorumEpoch: a quorum leader resigns and says who should stand next. Versions 0–1.
 * - 1: flexible, successors with directory ids, endpoints of the leader (KIP-853)
 */
import { leaderEndpoints, quorumEpochResponse } from '../quorum-fields.ts';
import { arrayOf, arrayOfStructs, defineApi, int32, string, uuid } from '../schema.ts';

export const endQuorumEpochApi = defineApi({
  key: 54,
  name: 'EndQuorumEpoch',
  versions: [0, 1],
  flexibleFrom: 1,
  request: {
    clusterId: string({ nullable: true, default: null }),
    topics: arrayOfStructs({
      topicName: string(),
      partitions: arrayOfStructs({
        partitionIndex: int32(),
        leaderId: int32(),
        leaderEpoch: int32(),
        preferredSuccessors: arrayOf(int32(), { until: 0 }),
        preferredCandidates: arrayOfStructs(
          {
            candidateId: int32(),
            candidateDirectoryId: uuid(),
          },
          { since: 1 },
        ),
      }),
    }),
    leaderEndpoints,
  },
  response: quorumEpochResponse,
});
