/** Fields that Vote, BeginQuorumEpoch and EndQuorumEpoch have in common. */
import { arrayOfStructs, int16, int32, string, uint16 } from './schema.ts';

export const leaderEndpoints = arrayOfStructs(
  {
    name: string(),
    host: string(),
    port: uint16(),
  },
  { since: 1 },
);

export const nodeEndpoints = arrayOfStructs(
  {
    nodeId: int32(),
    host: string(),
    port: uint16(),
  },
  { since: 1, tag: 0 },
);

export const quorumEpochResponse = {
  errorCode: int16(),
  topics: arrayOfStructs({
    topicName: string(),
    partitions: arrayOfStructs({
      partitionIndex: int32(),
      errorCode: int16(),
      leaderId: int32(),
      leaderEpoch: int32(),
    }),
  }),
  nodeEndpoints,
};
