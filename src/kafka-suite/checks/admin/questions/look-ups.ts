/**
 * What leaders find in their logs, by time and by leader epoch. They go by indexes and caches that
 * have been through all cuts, compactions and restarts; the trial reads the records themselves.
 */
import type { LeaderEpoch, NodeId, Offset, WallMs } from '../../../../base/ids.ts';
import { noCase } from '../../../../harness/check/exit.ts';
import { listOffsetsApi } from '../../../../kafka/protocol/apis/02-list-offsets.ts';
import { offsetForLeaderEpochApi } from '../../../../kafka/protocol/apis/23-offset-for-leader-epoch.ts';
import * as batch from '../../../../kafka/records/batch.ts';
import { readRecords } from '../../../../kafka/records/reader.ts';
import type { CommittedPartition } from '../../../model/cluster-view.ts';
import { topicOf } from '../../../model/incarnations.ts';
import {
  type Asker,
  type Difference,
  differences,
  indexOf,
  isOrdinary,
  type Question,
  type Truth,
} from './question.ts';

interface Stored {
  readonly offset: Offset;
  readonly timestamp: WallMs;
  readonly leaderEpoch: LeaderEpoch;
}

/** KIP-734 */
const maxTimestamp = -3;

/** Each broker is asked about the longest log that it leads. */
export const whatLeadersFind: Question = async (asker, truth) => {
  const { logs, view } = truth;
  const found = asker.brokers.map((broker) => {
    const lengthOf = ({ partition, topicId }: CommittedPartition): number => {
      const { end, start } = logs.partition(partition, topicId).replica(broker);
      return end - start;
    };
    const [longest] = [...view.partitions.values()]
      .filter((state) => state.leader === broker && isOrdinary(state))
      .sort((a, b) => lengthOf(b) - lengthOf(a));
    // A disk that has spoilt bytes may hold anything.
    if (longest === undefined || logs.storage.pastOf(broker, longest.partition).damages > 0)
      return [];
    return lookUp(asker, broker, longest, truth);
  });
  return (await Promise.all(found)).flat();
};

async function lookUp(
  { ask }: Asker,
  broker: NodeId,
  state: CommittedPartition,
  truth: Truth,
): Promise<Difference[]> {
  const { epochEnds, records } = storedIn(truth, broker, state);
  const [name, index] = [topicOf(state.partition), indexOf(state)];
  const told = new Map<string, string>();
  const is = new Map<string, string>();
  for (const [what, timestamp, due] of timesOf(records)) {
    const topics = [{ name, partitions: [{ partitionIndex: index, timestamp }] }];
    const answer = await ask(broker, listOffsetsApi, { replicaId: -1, isolationLevel: 0, topics });
    told.set(`${what} in ${state.partition}`, inWords(answer.topics[0]?.partitions[0]));
    is.set(`${what} in ${state.partition}`, inWords(due));
  }
  for (const [leaderEpoch, end] of someOf([...epochEnds])) {
    const topics = [{ topic: name, partitions: [{ partition: index, leaderEpoch }] }];
    const answer = await ask(broker, offsetForLeaderEpochApi, { topics });
    const what = `where epoch ${leaderEpoch} of ${state.partition} ends`;
    told.set(what, String(answer.topics[0]?.partitions[0]?.endOffset));
    is.set(what, String(end));
  }
  return differences(broker, told, is);
}

/** From the start of the log on. */
function storedIn({ logs }: Truth, broker: NodeId, { partition, topicId }: CommittedPartition) {
  const { start } = logs.partition(partition, topicId).replica(broker);
  const records: Stored[] = [];
  const epochEnds = new Map<LeaderEpoch, Offset>();
  logs.storage.eachBatch(broker, partition, (bytes, position) => {
    const end = batch.lastOffset(bytes, position) + 1;
    if (end <= start) return noCase;
    const leaderEpoch = batch.leaderEpoch(bytes, position);
    epochEnds.set(leaderEpoch, end);
    for (const { offset, timestamp } of readRecords(bytes, position))
      if (offset >= start) records.push({ offset, timestamp, leaderEpoch });
  });
  return { epochEnds, records };
}

type Time = readonly [what: string, timestamp: number, due: Stored | undefined];

/** Times that records have, those just behind, and the newest. */
function timesOf(records: readonly Stored[]): Time[] {
  const firstFrom = (time: WallMs) => records.find(({ timestamp }) => timestamp >= time);
  const newest = records.reduce((most, { timestamp }) => Math.max(most, timestamp), 0);
  const times = someOf(records).map(({ timestamp }, at) => timestamp + (at % 2));
  return [
    ['the newest record', maxTimestamp, firstFrom(newest)],
    ...[...times, newest + 1].map(
      (time): Time => [`the first record from time ${time} on`, time, firstFrom(time)],
    ),
  ];
}

/** Three at most: the first, one in the middle, the last. */
const someOf = <T>(all: readonly T[]): T[] =>
  all.filter((_, at) => at === 0 || at === all.length >> 1 || at === all.length - 1);

const inWords = (found: Stored | undefined): string =>
  found === undefined || found.offset < 0
    ? 'none'
    : `offset ${found.offset} of time ${found.timestamp} in epoch ${found.leaderEpoch}`;
