/**
 * The quorum's APIs as a node serves them: each request is checked as far as that needs no state,
 * then handed on flat.
 */

import type { NodeId } from '../../base/ids.ts';
import type { NodeConfig, Voter } from '../config.ts';
import { fetchApi } from '../protocol/apis/01-fetch.ts';
import { voteApi } from '../protocol/apis/52-vote.ts';
import { beginQuorumEpochApi } from '../protocol/apis/53-begin-quorum-epoch.ts';
import { endQuorumEpochApi } from '../protocol/apis/54-end-quorum-epoch.ts';
import { describeQuorumApi } from '../protocol/apis/55-describe-quorum.ts';
import { fetchSnapshotApi } from '../protocol/apis/59-fetch-snapshot.ts';
import { addRaftVoterApi } from '../protocol/apis/80-add-raft-voter.ts';
import { removeRaftVoterApi } from '../protocol/apis/81-remove-raft-voter.ts';
import type { Api, RequestOf, ResponseInput } from '../protocol/schema.ts';
import type { Request } from '../rpc/contract.ts';
import { type ServedApi, serve } from '../rpc/served-api.ts';
import type { RaftRequest, RaftResponse, Respond } from './messages.ts';
import { readSnapshotRequest, snapshotResponse } from './snapshots/snapshot-wire.ts';
import type { Endpoints } from './voters/endpoints.ts';
import type { VoterRequests } from './voters/voter-requests.ts';
import * as wire from './wire.ts';

/** What the requests come to. */
export interface QuorumDoor {
  readonly config: NodeConfig;
  readonly endpoints: Endpoints;
  readonly voterRequests: VoterRequests;
  /** −1 if unknown. */
  readonly leaderId: NodeId;
  /** The voters and the leader, as far as their endpoints are known. */
  readonly controllers: readonly Voter[];
  /** Not before it knows its election, and not once it stops. */
  takesRequests(): boolean;
  take(message: RaftRequest, respond: Respond): void;
  describe(request: Request<typeof describeQuorumApi>): void;
}

/** How a request is read: to a message, or to the code that says what is wrong with it. */
type Read<A extends Api> = (clusterId: string, body: RequestOf<A>) => RaftRequest | number;

type Write<A extends Api> = (
  sender: wire.Sender,
  response: RaftResponse,
) => ResponseInput<A> | null;

function message<A extends Api>(
  api: A,
  versions: readonly [min: number, max: number],
  read: Read<A>,
  write: Write<A>,
  refuse: (code: number) => ResponseInput<A>,
): ServedApi<QuorumDoor> {
  return serve(api, versions, (quorum: QuorumDoor, request: Request<A>) => {
    if (!quorum.takesRequests()) {
      request.disconnect();
      return;
    }
    const { config, endpoints } = quorum;
    const taken = read(config.clusterId, request.body);
    if (typeof taken === 'number') {
      request.respond(refuse(taken));
      return;
    }
    if (taken.kind === 'begin-quorum-epoch') {
      // The new leader may be a voter that this node's log does not name yet.
      const [leader] = (request.body as RequestOf<typeof beginQuorumEpochApi>).leaderEndpoints;
      if (leader !== undefined) endpoints.learn({ ...leader, nodeId: taken.leaderId });
    }
    const respond = (response: RaftResponse): void => {
      const answer = write(endpoints, response);
      if (answer !== null) request.respond(answer);
    };
    quorum.take(taken, request.guard(respond));
  });
}

const refuseAll = (code: number) => ({ errorCode: code, topics: [] });

export const quorumApis: readonly ServedApi<QuorumDoor>[] = [
  // Replicas of the metadata log fetch by topic id (13) and name themselves by directory (17).
  message(
    fetchApi,
    [13, 18],
    wire.readFetch,
    (sender, response) => (response.kind === 'fetch' ? wire.fetchResponse(sender, response) : null),
    (code) => ({ errorCode: code, responses: [] }),
  ),
  message(voteApi, [0, 2], wire.readVote, wire.electionResponse, refuseAll),
  message(beginQuorumEpochApi, [0, 1], wire.readBegin, wire.electionResponse, refuseAll),
  message(endQuorumEpochApi, [0, 1], wire.readEnd, wire.electionResponse, refuseAll),
  serve(describeQuorumApi, [0, 2], (quorum: QuorumDoor, request) => {
    if (quorum.takesRequests()) quorum.describe(request);
    else request.disconnect();
  }),
  message(
    fetchSnapshotApi,
    [0, 1],
    readSnapshotRequest,
    (sender, response) =>
      response.kind === 'fetch-snapshot' ? snapshotResponse(sender, response) : null,
    refuseAll,
  ),
  serve(addRaftVoterApi, [0, 1], ({ voterRequests }: QuorumDoor, request) =>
    voterRequests.add(request.body, (response) => request.respond(response)),
  ),
  serve(removeRaftVoterApi, [0, 0], ({ voterRequests }: QuorumDoor, request) =>
    voterRequests.remove(request.body, (response) => request.respond(response)),
  ),
];
