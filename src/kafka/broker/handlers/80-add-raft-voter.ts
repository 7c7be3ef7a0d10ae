/**
 * AddRaftVoter, versions 0–1.
 * - Forwarded to the leader of the quorum.
 */
import { addRaftVoterApi } from '../../protocol/apis/80-add-raft-voter.ts';
import { serve } from '../../rpc/served-api.ts';
import type { BrokerApi } from '../context.ts';

export const servedAddRaftVoter: BrokerApi = serve(addRaftVoterApi, [0, 1], (context, request) => {
  context.forwarder.forward(request, (_, errorCode) => ({ errorCode, errorMessage: null }));
});
