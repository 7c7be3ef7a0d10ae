/** What ShareFetch and ShareAcknowledge have in common. */

import type { NodeId, Uuid } from '../../../base/ids.ts';
import { noNode } from '../../../base/ids.ts';
import { gather } from '../../coordinator/gather.ts';
import type { shareFetchApi } from '../../protocol/apis/78-share-fetch.ts';
import type { shareAcknowledgeApi } from '../../protocol/apis/79-share-acknowledge.ts';
import { errorCode } from '../../protocol/errors.ts';
import { acknowledgeType } from '../../protocol/share-fields.ts';
import type { LeaderHint } from '../../replication/contract.ts';
import type { Request } from '../../rpc/contract.ts';
import type { Session } from '../../rpc/session.ts';
import type { TopicIdPartition } from '../../share/keys.ts';
import { partitionKey, stateInImage } from '../../share/keys.ts';
import type { Acknowledgement } from '../../share/leader/in-flight.ts';
import { sizeOfSpan } from '../../share/leader/in-flight.ts';
import type { ShareSession } from '../../share/leader/sessions.ts';
import type { BrokerContext } from '../context.ts';
import type { NodeEndpoint } from '../topic-view.ts';
import { endpointOf } from '../topic-view.ts';

type ShareRequest = Request<typeof shareFetchApi> | Request<typeof shareAcknowledgeApi>;

export interface PartitionCode extends TopicIdPartition {
  readonly code: number;
}

export function refuseShareRequest(
  request: ShareRequest,
  code: number,
  errorMessage: string | null = null,
): void {
  request.respond({
    errorCode: code,
    errorMessage,
    acquisitionLockTimeoutMs: 0,
    responses: [],
    nodeEndpoints: [],
  });
}

export const invalidShareIds =
  'The request needs a group id, and a member id of 1 to 36 characters.';

/** A session reads partitions that its request does not name, so no guard can authorize them. */
export function sharePartitionProblem(
  { image }: BrokerContext,
  { access }: Session,
  place: TopicIdPartition,
): number {
  const topic = image.topicsById.get(place.topicId);
  if (topic === undefined) return errorCode.unknownTopicId;
  if (access?.demand('read', 'topic', topic.name) === false)
    return errorCode.topicAuthorizationFailed;
  return stateInImage(image, place) ? errorCode.none : errorCode.unknownTopicOrPartition;
}

export const hasAcknowledgements = ({ body }: ShareRequest): boolean =>
  body.topics.some(({ partitions }) =>
    partitions.some((one) => one.acknowledgementBatches.length > 0),
  );

/** Applies the request's acknowledgements. `done` gets a code for each partition that it names. */
export function acknowledgeAll(
  context: BrokerContext,
  request: ShareRequest,
  session: ShareSession,
  done: (codes: readonly PartitionCode[]) => void,
): void {
  const { topics, isRenewAck } = request.body;
  const named = topics.flatMap(({ topicId, partitions }) =>
    partitions.map((one) => ({
      topicId,
      partition: one.partitionIndex,
      batches: one.acknowledgementBatches,
    })),
  );
  gather<typeof named, PartitionCode>(
    [...Map.groupBy(named, partitionKey).values()],
    (entries, end) => {
      const { topicId, partition } = entries[0]!;
      const place = { topicId, partition };
      const batches = entries.flatMap((entry) => entry.batches);
      const settle = (code: number): void => end({ ...place, code });
      const problem = areWellFormed(batches, isRenewAck)
        ? sharePartitionProblem(context, request.session, place)
        : errorCode.invalidRequest;
      const loaded = context.shares.sessions.loaded(session, place);
      if (problem !== errorCode.none || batches.length === 0) settle(problem);
      else if (loaded === undefined) settle(errorCode.unknownTopicOrPartition);
      else loaded.acknowledge(session.memberId, batches, settle);
    },
    request.guard(done),
  );
}

function areWellFormed(batches: readonly Acknowledgement[], mayRenew: boolean): boolean {
  const highest = mayRenew ? acknowledgeType.renew : acknowledgeType.reject;
  return batches.every((batch, at) => {
    const types = batch.acknowledgeTypes;
    const size = sizeOfSpan(batch);
    return (
      size > 0 &&
      batch.firstOffset >= (batches[at - 1]?.lastOffset ?? -1) &&
      (types.length === 1 || types.length === size) &&
      types.every((type) => type >= 0 && type <= highest)
    );
  });
}

interface PartitionResponse {
  readonly partitionIndex: number;
  readonly errorCode: number;
  readonly currentLeader: LeaderHint;
}

interface ShareResponses<Fields> {
  readonly responses: readonly { topicId: Uuid; partitions: (PartitionResponse & Fields)[] }[];
  readonly nodeEndpoints: readonly NodeEndpoint[];
}

/** Groups results by topic, and adds the leaders of partitions that are led elsewhere (KIP-951). */
export function shareResponses<Result extends PartitionCode, Fields>(
  { image }: BrokerContext,
  session: Session,
  results: readonly Result[],
  fieldsOf: (result: Result) => Fields,
): ShareResponses<Fields> {
  const endpoints = new Map<NodeId, NodeEndpoint>();
  const leaderOf = (result: Result): LeaderHint => {
    if (result.code !== errorCode.notLeaderOrFollower) return { leaderId: 0, leaderEpoch: 0 };
    const { leader = noNode, leaderEpoch = -1 } = stateInImage(image, result) ?? {};
    const broker = image.brokers.get(leader);
    const endpoint = broker && endpointOf(broker, session);
    if (endpoint !== undefined) endpoints.set(leader, endpoint);
    return { leaderId: leader, leaderEpoch };
  };
  const responses = [...Map.groupBy(results, ({ topicId }) => topicId)].map(
    ([topicId, ofTopic]) => ({
      topicId,
      partitions: ofTopic.map((result) => ({
        partitionIndex: result.partition,
        errorCode: result.code,
        currentLeader: leaderOf(result),
        ...fieldsOf(result),
      })),
    }),
  );
  return { responses, nodeEndpoints: [...endpoints.values()] };
}
