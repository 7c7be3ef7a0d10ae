/**
 * For each API, how one partition of a request fails with a retriable error while the others are
 * handled as usual. Each error is one that Apache Kafka returns for a single partition of that API.
 */
import type { ProduceRequest } from '../../kafka/protocol/apis/00-produce.ts';
import type { FetchRequest, FetchResponse } from '../../kafka/protocol/apis/01-fetch.ts';
import type { offsetCommitApi } from '../../kafka/protocol/apis/08-offset-commit.ts';
import type { OffsetFetchResponse } from '../../kafka/protocol/apis/09-offset-fetch.ts';
import type { AddPartitionsToTxnRequest } from '../../kafka/protocol/apis/24-add-partitions-to-txn.ts';
import type { WriteTxnMarkersRequest } from '../../kafka/protocol/apis/27-write-txn-markers.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { RequestOf } from '../../kafka/protocol/schema.ts';

/** The response to send in place of the handler's; null if it has no partition that can fail. */
type Rewrite = (response: never) => object | null;

interface PartitionFailure {
  /** Whether a request with this body can fail in this way. */
  selects(body: never): boolean;
  /** Called before the handler runs. `turn` selects the partition. */
  begin(body: never, turn: number): Rewrite;
}

/** A field or array element that holds a partition index. */
type Slot = readonly [holder: object, key: string | number];

/** No topic has this many partitions. */
const absentIndex = 1_000_000_000;

/**
 * A write that does not happen. The handler gets the request with one partition index replaced by
 * an absent one, so it treats the other partitions exactly as it does beside an unknown partition.
 * The body is changed in place, because checks pair a request with its response by identity.
 */
function rejected<Body>(code: number, slotsOf: (body: Body) => Slot[]): PartitionFailure {
  return {
    selects: (body) => slotsOf(body).length > 0,
    begin(body, turn) {
      const slots = slotsOf(body);
      const [holder, key] = slots[turn % slots.length]!;
      const index: number = Reflect.get(holder, key);
      Reflect.set(holder, key, absentIndex);
      return (response) => {
        Reflect.set(holder, key, index);
        return replace(response, (part) => restored(part, index, code));
      };
    },
  };
}

type Fields = Readonly<Record<string, unknown>>;

function restored(part: Fields, index: number, errorCode: number): Fields | null {
  if (part.index === absentIndex) return { ...part, index, errorCode, errorMessage: null };
  if (part.partitionIndex !== absentIndex) return null;
  // AddPartitionsToTxn names the field differently, and its handler has already set the code.
  return { ...part, partitionIndex: index, ...('errorCode' in part ? { errorCode } : {}) };
}

/** A deep copy in which each struct that `change` returns a value for is replaced by that value. */
function replace<T>(value: T, change: (struct: Fields) => object | null): T {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  if (Array.isArray(value)) return value.map((element) => replace(element, change)) as T;
  const copy = (): object =>
    Object.fromEntries(Object.entries(value).map(([name, one]) => [name, replace(one, change)]));
  return (change(value as Fields) ?? copy()) as T;
}

type Topics = readonly { readonly partitions: readonly { readonly errorCode: number }[] }[];

/** A read has no effect to undo, so the result of one successful partition is overwritten. */
function failOne<T extends Topics>(topics: T, turn: number, failure: object): T | null {
  const successful = topics
    .flatMap(({ partitions }) => partitions)
    .filter((part) => part.errorCode === errorCode.none);
  const chosen = successful[turn % successful.length] as { partitionIndex?: number } | undefined;
  if (chosen === undefined) return null;
  const failed = { partitionIndex: chosen.partitionIndex, ...failure };
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((part) => (part === chosen ? failed : part)),
  })) as unknown as T;
}

const notLeader = { errorCode: errorCode.notLeaderOrFollower, highWatermark: -1, records: null };
const unstable = { errorCode: errorCode.unstableOffsetCommit, committedOffset: -1, metadata: '' };

const elementsOf = (indexes: readonly number[]): Slot[] => indexes.map((_, at) => [indexes, at]);

/** The broker's metadata lacks the partition. */
const commit = rejected<Pick<RequestOf<typeof offsetCommitApi>, 'topics'>>(
  errorCode.unknownTopicOrPartition,
  ({ topics }) =>
    topics.flatMap(({ partitions }) => partitions.map((part): Slot => [part, 'partitionIndex'])),
);

export const partitionFailures = {
  /** With acks=0 there is no response. */
  Produce: rejected<ProduceRequest>(errorCode.notLeaderOrFollower, ({ acks, topicData }) =>
    acks === 0
      ? []
      : topicData.flatMap(({ partitionData }) => partitionData.map((one): Slot => [one, 'index'])),
  ),
  /** Only consumers' fetches: a follower's fetch has already told the leader its position. */
  Fetch: {
    selects: ({ replicaId, replicaState }: FetchRequest) =>
      replicaId < 0 && replicaState.replicaId < 0,
    begin: (_, turn) => (response: FetchResponse) => {
      const responses = failOne(response.responses, turn, notLeader);
      return responses && { ...response, responses };
    },
  },
  OffsetCommit: commit,
  /** A transaction has a pending commit for the partition (KIP-447). */
  OffsetFetch: {
    selects: ({ requireStable }: { readonly requireStable: boolean }) => requireStable,
    begin: (_, turn) => (response: Partial<OffsetFetchResponse>) => {
      const [group, ...others] = response.groups ?? [];
      const topics = failOne<Topics>(group?.topics ?? response.topics ?? [], turn, unstable);
      if (topics === null) return null;
      return {
        ...response,
        ...(group ? { groups: [{ ...group, topics }, ...others] } : { topics }),
      };
    },
  },
  TxnOffsetCommit: commit,
  /** Only producers' requests. As in Kafka, the other partitions get OPERATION_NOT_ATTEMPTED. */
  AddPartitionsToTxn: rejected<AddPartitionsToTxnRequest>(
    errorCode.unknownTopicOrPartition,
    ({ topics }) => topics.flatMap(({ partitions }) => elementsOf(partitions)),
  ),
  WriteTxnMarkers: rejected<WriteTxnMarkersRequest>(errorCode.notLeaderOrFollower, ({ markers }) =>
    markers
      .flatMap(({ topics }) => topics)
      .flatMap(({ partitionIndexes }) => elementsOf(partitionIndexes)),
  ),
} satisfies Record<string, PartitionFailure>;

export type FailingApi = keyof typeof partitionFailures;
