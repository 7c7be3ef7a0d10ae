/**
 * RemoveRaftVoter, version 0.
 * - Forwarded to the leader of the quorum.
 */
import { removeRaftVoterApi } from '../../protocol/apis/81-remove-raft-voter.ts';
import { serve } from '../../rpc/served-api.ts';
import type { BrokerApi } from '../context.ts';

export const servedRemoveRaftVoter: BrokerApi = serve(
  removeRaftVoterApi,
  [0, 0],
  (context, request) => {
    context.forwarder.forward(request, (_, errorCode) => ({ errorCode, errorMessage: null }));
  },
);
