/**
 * Reads what leaders have by fetch sessions (KIP-227), as most clients do and ours does not: the
 * first request names all partitions, each later one only those that stand elsewhere than before,
 * and the answer only those of which there is something new. All is read that way, to the end.
 */
import type { NodeId, Offset } from '../../../../base/ids.ts';
import { type FetchResponse, fetchApi } from '../../../../kafka/protocol/apis/01-fetch.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import { batchHeaderSize, lastOffset, sizeInBytes } from '../../../../kafka/records/batch.ts';
import type { CommittedPartition } from '../../../model/cluster-view.ts';
import { topicOf } from '../../../model/incarnations.ts';
import { type Asker, type Difference, differences, type Question, type Truth } from './question.ts';

/** Of each partition the last ones are read, in small pieces: answers tell of few partitions. */
const lastRecords = 12;
const partitionMaxBytes = 200;
const maxBytes = 2_000;

/** A partition that is read, and from where on. */
interface Reading {
  readonly state: CommittedPartition;
  position: Offset;
  readonly end: Offset;
}

export const whatSessionsRead: Question = async (asker, truth) => {
  const found = asker.brokers.map((broker) => readAll(asker, broker, truth));
  return (await Promise.all(found)).flat();
};

async function readAll(asker: Asker, broker: NodeId, truth: Truth): Promise<Difference[]> {
  const readings = readingsOf(truth, broker);
  if (readings.length === 0) return [];
  const session = { id: 0, epoch: 0 };
  let [changed, done]: [Reading[], Reading[]] = [readings, []];
  for (;;) {
    const answer = await asker.ask(broker, fetchApi, {
      ...common,
      sessionId: session.id,
      sessionEpoch: session.epoch,
      topics: changed.map(asked),
      forgottenTopicsData: done.map(forgotten),
    });
    if (answer.errorCode !== errorCode.none) {
      const told = errorName(answer.errorCode);
      return [{ broker, what: 'its fetch session', told, is: 'as it was' }];
    }
    // There is no room for another one: each request says all, and nothing can be seen here.
    if (answer.sessionId === 0 && session.epoch === 0) return [];
    session.id = answer.sessionId;
    session.epoch++;
    const moved = takeIn(answer, readings);
    changed = moved.filter(({ end, position }) => position < end);
    done = moved.filter(({ end, position }) => position >= end);
    // There is something new until all is read.
    if (moved.length === 0 || readings.every(({ end, position }) => position >= end)) break;
  }
  await asker.ask(broker, fetchApi, { ...common, ...ending, sessionId: session.id });
  const said = (of: (reading: Reading) => Offset) =>
    new Map(
      readings.map((one) => [
        `${one.state.partition}, by a fetch session`,
        `records up to offset ${of(one)}`,
      ]),
    );
  return differences(
    broker,
    said(({ position }) => position),
    said(({ end }) => end),
  );
}

function readingsOf({ logs, view }: Truth, broker: NodeId): Reading[] {
  return [...view.partitions.values()].flatMap((state) => {
    if (state.leader !== broker) return [];
    const { end, start } = logs.partition(state.partition, state.topicId).replica(broker);
    const position = Math.max(start, end - lastRecords);
    return position < end ? [{ state, position, end }] : [];
  });
}

const common = {
  replicaId: -1,
  replicaState: {},
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes,
};
/** The last request of a session takes it away. */
const ending = { sessionEpoch: -1, topics: [], forgottenTopicsData: [] };

const nameOf = ({ partition }: CommittedPartition): { topic: string; index: number } => {
  const topic = topicOf(partition);
  return { topic, index: Number(partition.slice(topic.length + 1)) };
};

function asked({ position, state }: Reading) {
  const { topic, index: partition } = nameOf(state);
  const of = { partition, fetchOffset: position, partitionMaxBytes };
  return { topic, topicId: state.topicId, partitions: [of] };
}

function forgotten({ state }: Reading) {
  const { topic, index } = nameOf(state);
  return { topic, topicId: state.topicId, partitions: [index] };
}

/** Those that stand elsewhere than before. */
function takeIn({ responses }: FetchResponse, readings: readonly Reading[]): Reading[] {
  const byId = new Map(
    readings.map((one) => [`${one.state.topicId}/${nameOf(one.state).index}`, one]),
  );
  return responses.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex, records }) => {
      const reading = byId.get(`${topicId}/${partitionIndex}`);
      const next = records === null ? -1 : endOf(records);
      if (reading === undefined || next <= reading.position) return [];
      reading.position = next;
      return [reading];
    }),
  );
}

/** Behind the last whole batch; −1 where there is none. */
function endOf(records: Uint8Array): Offset {
  let end = -1;
  for (let at = 0; at + batchHeaderSize <= records.length; at += sizeInBytes(records, at))
    if (at + sizeInBytes(records, at) <= records.length) end = lastOffset(records, at) + 1;
  return end;
}
