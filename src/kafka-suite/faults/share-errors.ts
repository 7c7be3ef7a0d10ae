/** Fails the acknowledgements in a ShareFetch or ShareAcknowledge request. Its session goes on. */
import type { shareAcknowledgeApi } from '../../kafka/protocol/apis/79-share-acknowledge.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { RequestOf, ResponseOf } from '../../kafka/protocol/schema.ts';
import { withEnds } from '../../kafka/rpc/request.ts';
import { showTakenUp } from '../../kafka/rpc/tap.ts';
import type { ChosenPartition, InjectedError, InjectedErrors } from './kafka-errors.ts';
import type { Arrival } from './requests.ts';

type Body = RequestOf<typeof shareAcknowledgeApi>;
type Response = Pick<ResponseOf<typeof shareAcknowledgeApi>, 'responses'>;

/** Kafka returns these for a whole request, before it advances the session's epoch. */
const ofRequest: readonly number[] = [
  errorCode.shareSessionNotFound,
  errorCode.invalidShareSessionEpoch,
  errorCode.shareSessionLimitReached,
  errorCode.groupAuthorizationFailed,
];

export const failsAcknowledgements = (api: string, code: number): boolean =>
  (api === 'ShareFetch' || api === 'ShareAcknowledge') && !ofRequest.includes(code);

/** False if the request has no acknowledgement, or none of the chosen partition. */
export function failAcknowledgements(
  { request, host, handle }: Arrival,
  code: number,
  chosen: ChosenPartition | null,
  { errors }: InjectedErrors,
): boolean {
  const body = request.body as Body;
  const isFetch = request.api.name === 'ShareFetch';
  const failing = body.topics.flatMap(({ topicId, partitions: all }) => {
    const partitions = all.filter(
      ({ partitionIndex, acknowledgementBatches }) =>
        acknowledgementBatches.length > 0 &&
        (chosen === null || (chosen.topicId === topicId && chosen.index === partitionIndex)),
    );
    return partitions.length === 0 ? [] : [{ topicId, partitions }];
  });
  if (failing.length === 0) return false;
  const topics = body.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.flatMap((one) => {
      if (!failing.some((topic) => topic.partitions.includes(one))) return [one];
      return isFetch ? [{ ...one, acknowledgementBatches: [] }] : [];
    }),
  }));
  const error = isFetch ? { acknowledgeErrorCode: code } : { errorCode: code };
  const answer = { errorCode: 0, ...withError({ responses: [] }, failing, error) };
  const injected: InjectedError = { failed: { request: { ...body, topics: failing }, answer } };
  errors.set(body, injected);
  showTakenUp(host, request);
  const rest = { ...body, topics };
  const respond = (response: unknown): void => {
    injected.handled = { request: rest, answer: response };
    request.respond(withError(response as Response, failing, error) as never);
  };
  handle(withEnds(request, { body: rest as never, respond }));
  return true;
}

const emptyResult = {
  errorCode: 0,
  errorMessage: null,
  currentLeader: { leaderId: -1, leaderEpoch: -1 },
  records: new Uint8Array(0),
  acquiredRecords: [],
};

function withError(response: Response, failing: Body['topics'], error: object): Response {
  const topics = new Map(response.responses.map((one) => [one.topicId, one]));
  for (const { topicId, partitions } of failing) {
    const all = new Map(topics.get(topicId)?.partitions.map((one) => [one.partitionIndex, one]));
    for (const { partitionIndex: index } of partitions)
      all.set(index, { ...emptyResult, partitionIndex: index, ...all.get(index), ...error });
    topics.set(topicId, { topicId, partitions: [...all.values()] });
  }
  return { ...response, responses: [...topics.values()] };
}
