/** Fails a request, or one partition of it, with a chosen error code. */
import type { Uuid } from '../../base/ids.ts';
import type { FetchResponse } from '../../kafka/protocol/apis/01-fetch.ts';
import { errorAnswer } from '../../kafka/rpc/error-answers.ts';
import { withEnds } from '../../kafka/rpc/request.ts';
import { showTakenUp } from '../../kafka/rpc/tap.ts';
import type { Arrival } from './requests.ts';

export interface Exchange {
  readonly request: unknown;
  readonly answer: unknown;
}

/** The part of a request that `kafka-error` failed, and the rest, which the broker handled. */
export interface InjectedError {
  readonly failed: Exchange;
  handled?: Exchange;
}

export class InjectedErrors {
  /** By request body. The checks of the broker must not take these errors for its decisions. */
  readonly errors = new WeakMap<object, InjectedError>();
}

export interface ChosenPartition {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly index: number;
}

type Struct = Readonly<Record<string, unknown>>;
/** The names of the fields that list topics and their partitions. */
type Lists = readonly [topics: string, partitions: string];

const usual: Lists = ['topics', 'partitions'];
const shapes: Readonly<Record<string, readonly [request: Lists, response: Lists]>> = {
  Produce: [
    ['topicData', 'partitionData'],
    ['responses', 'partitionResponses'],
  ],
  ListOffsets: [usual, usual],
  OffsetCommit: [usual, usual],
  TxnOffsetCommit: [usual, usual],
};

export const apisWithPartitions: readonly string[] = ['Fetch', ...Object.keys(shapes)];

const listOf = (struct: unknown, field: string): Struct[] => (struct as Struct)[field] as Struct[];

const isTopic = (one: Struct, { topic, topicId }: ChosenPartition): boolean =>
  (one.name ?? one.topic) === topic || one.topicId === topicId;

/** The body with only the chosen partition, or with all others. Null if that leaves none. */
function partOf(
  body: unknown,
  [topics, partitions]: Lists,
  chosen: ChosenPartition,
  isChosen: boolean,
): object | null {
  const kept = listOf(body, topics).flatMap((topic) => {
    const some = listOf(topic, partitions).filter(
      (one) =>
        (isTopic(topic, chosen) && (one.index ?? one.partitionIndex) === chosen.index) === isChosen,
    );
    return some.length === 0 ? [] : [{ ...topic, [partitions]: some }];
  });
  return kept.length === 0 ? null : { ...(body as Struct), [topics]: kept };
}

function merged(
  handled: unknown,
  failed: unknown,
  [topics, partitions]: Lists,
  chosen: ChosenPartition,
): object {
  const all = [...listOf(handled, topics), ...listOf(failed, topics)];
  const same = all.filter((one) => isTopic(one, chosen));
  const joined = { ...same[0], [partitions]: same.flatMap((one) => listOf(one, partitions)) };
  return {
    ...(handled as Struct),
    [topics]: [...all.filter((one) => !same.includes(one)), joined],
  };
}

/** The failed part has no effect. False if the request lacks the partition or has no response. */
export function failRequest(
  { request, host, handle }: Arrival,
  code: number,
  chosen: ChosenPartition | null,
  { errors }: InjectedErrors,
): boolean {
  const { api, version, body } = request;
  const [asked, answered] = shapes[api.name] ?? [usual, usual];
  const failing = chosen === null ? body : partOf(body, asked, chosen, true);
  const answer = failing === null ? null : errorAnswer(api, version, failing, code);
  if (answer === null) return false;
  const injected: InjectedError = { failed: { request: failing, answer } };
  errors.set(body as object, injected);
  showTakenUp(host, request);
  const rest = chosen && partOf(body, asked, chosen, false);
  const respond = (response: unknown): void => {
    injected.handled = { request: rest, answer: response };
    request.respond(merged(response, answer, answered, chosen!) as never);
  };
  if (rest === null) request.respond(answer as never);
  else handle(withEnds(request, { body: rest as never, respond }));
  return true;
}

/** An incremental fetch does not name its partitions, so the response is changed, if `claim()`. */
export function failFetched(
  { request, handle }: Arrival,
  errorCode: number,
  chosen: ChosenPartition,
  claim: () => boolean,
): void {
  const failed = { partitionIndex: chosen.index, errorCode, highWatermark: -1, records: null };
  const respond = (given: unknown): void => {
    const response = given as FetchResponse;
    const responses = response.responses.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((one) =>
        isTopic({ ...topic }, chosen) && one.partitionIndex === chosen.index && claim()
          ? failed
          : one,
      ),
    }));
    request.respond({ ...response, responses } as never);
  };
  handle(withEnds(request, { respond }));
}
