/**
 * AddRaftVoter: makes an observer of the quorum a voter (KIP-853). Versions 0–1, all flexible.
 * - 1: the response need not wait for the commit (KIP-1186)
 */
import { arrayOfStructs, bool, defineApi, int16, int32, string, uint16, uuid } from '../schema.ts';

export const addRaftVoterApi = defineApi({
  key: 80,
  name: 'AddRaftVoter',
  versions: [0, 1],
  flexibleFrom: 0,
  request: {
    clusterId: string({ nullable: true }),
    timeoutMs: int32(),
    voterId: int32(),
    voterDirectoryId: uuid(),
    listeners: arrayOfStructs({ name: string(), host: string(), port: uint16() }),
    ackWhenCommitted: bool({ since: 1, default: true }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true }),
  },
});
