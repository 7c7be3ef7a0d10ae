/**
 * Requests of producers, consumers and members that have to be refused, each with its own error
 * code: by who leads the partition or speaks for the group, and by who does not.
 */
import type { NodeId } from '../../../../base/ids.ts';
import { msToMicros } from '../../../../base/time.ts';
import { produceApi } from '../../../../kafka/protocol/apis/00-produce.ts';
import { fetchApi } from '../../../../kafka/protocol/apis/01-fetch.ts';
import { listOffsetsApi } from '../../../../kafka/protocol/apis/02-list-offsets.ts';
import { offsetCommitApi } from '../../../../kafka/protocol/apis/08-offset-commit.ts';
import { deleteGroupsApi } from '../../../../kafka/protocol/apis/42-delete-groups.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import { buildBatch } from '../../../../kafka/records/builder.ts';
import type { CommittedPartition } from '../../../model/cluster-view.ts';
import { topicOf } from '../../../model/incarnations.ts';
import { liveStays } from '../../groups/converging.ts';
import {
  type Asker,
  type Difference,
  differences,
  indexOf,
  isOrdinary,
  type Question,
  type Truth,
} from './question.ts';

type Answer = { readonly errorCode: number } | undefined;

/** Each partition is asked about at one broker, so that those who do not lead have their turn. */
export const whichReadsAreRefused: Question = async (asker, truth) => {
  const found = [...truth.view.partitions.values()]
    .filter(isOrdinary)
    .slice(0, asker.brokers.length)
    .map((state, at) => refusedReads(asker, asker.brokers[at]!, state, truth));
  return (await Promise.all(found)).flat();
};

async function refusedReads(
  { ask }: Asker,
  broker: NodeId,
  state: CommittedPartition,
  { logs }: Truth,
): Promise<Difference[]> {
  const { leader, leaderEpoch, partition: name, topicId } = state;
  const topic = topicOf(name);
  const partition = indexOf(state);
  const { end, start } = logs.partition(name, topicId).replica(leader);
  const fetched = async (fetchOffset: number, currentLeaderEpoch: number): Promise<Answer> => {
    const asked = { partition, currentLeaderEpoch, fetchOffset, partitionMaxBytes: 1 };
    const topics = [{ topic, topicId, partitions: [asked] }];
    const forgottenTopicsData: [] = [];
    const body = { replicaId: -1, maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData };
    const { responses } = await ask(broker, fetchApi, { ...body, replicaState: {} });
    return responses[0]?.partitions[0];
  };
  const lookedUp = async (currentLeaderEpoch: number): Promise<Answer> => {
    const partitions = [{ partitionIndex: partition, currentLeaderEpoch, timestamp: -1 }];
    const body = { replicaId: -1, isolationLevel: 0, topics: [{ name: topic, partitions }] };
    return (await ask(broker, listOffsetsApi, body)).topics[0]?.partitions[0];
  };
  // Followers serve consumers too (KIP-392), and know their epoch.
  const orElse = (isServed: boolean, code: number): string =>
    errorName(isServed ? code : errorCode.notLeaderOrFollower);
  const [leads, follows] = [leader === broker, state.replicas.includes(broker)];
  const { fencedLeaderEpoch, none, offsetOutOfRange, unknownLeaderEpoch } = errorCode;
  const told: (readonly [string, Answer, string])[] = [
    ['past its end', await fetched(end + 1, leaderEpoch), orElse(follows, offsetOutOfRange)],
    [
      'in a later epoch',
      await fetched(start, leaderEpoch + 1),
      orElse(follows, unknownLeaderEpoch),
    ],
    [
      'of its end in a later epoch',
      await lookedUp(leaderEpoch + 1),
      orElse(follows, unknownLeaderEpoch),
    ],
    ['of its end', await lookedUp(leaderEpoch), orElse(leads, none)],
  ];
  if (leaderEpoch > 0) {
    const answer = await fetched(start, leaderEpoch - 1);
    told.push(['in an earlier epoch', answer, orElse(follows, fencedLeaderEpoch)]);
  }
  const of = (what: string): string => `a read of ${name}, ${what}`;
  return differences(
    broker,
    new Map(told.map(([what, answer]) => [of(what), errorName(answer?.errorCode ?? -1)])),
    new Map(told.map(([what, , due]) => [of(what), due])),
  );
}

const value = new Uint8Array([110, 111]);

function wrongWrites() {
  const records = [{ timestamp: 0, key: value, value, headers: [] }];
  const sound = buildBatch({ records });
  const spoilt = sound.slice();
  spoilt[spoilt.length - 1]! ^= 1;
  const withByte = (at: number, byte: number) => sound.map((own, i) => (i === at ? byte : own));
  const [lengthAt, magicAt] = [11, 16];
  const unnumbered = buildBatch({ records, producerId: 1 << 30, producerEpoch: 0 });
  const { corruptMessage, invalidRecord, invalidRequiredAcks } = errorCode;
  return [
    ['with acks=2', 2, sound, invalidRequiredAcks],
    ['of corrupt records', -1, spoilt, corruptMessage],
    ['that is shorter than any batch', -1, withByte(lengthAt, 1), corruptMessage],
    ['of a future format', -1, withByte(magicAt, 3), corruptMessage],
    ['of an old format', -1, withByte(magicAt, 1), invalidRecord],
    ['of half a batch', -1, sound.subarray(0, sound.length >> 1), invalidRecord],
    ['of two batches', -1, Uint8Array.of(...sound, ...sound), invalidRecord],
    ['that names its offset', -1, buildBatch({ records, baseOffset: 7 }), invalidRecord],
    ['of a control batch', -1, buildBatch({ records, control: true }), invalidRecord],
    ['of a producer without a sequence', -1, unnumbered, invalidRecord],
  ] as const;
}

/** Nothing of it may come into the log: where that ends is asked later. */
export const whichWritesAreRefused: Question = async ({ ask, brokers }, { view }) => {
  const partitions = [...view.partitions.values()].filter(isOrdinary);
  const found = brokers.map(async (broker) => {
    const state = partitions.find(({ leader }) => leader === broker);
    if (state === undefined) return [];
    const { partition, topicId } = state;
    const name = topicOf(partition);
    const index = indexOf(state);
    const told = new Map<string, string>();
    const is = new Map<string, string>();
    for (const [what, acks, records, due] of wrongWrites()) {
      const partitionData = [{ index, records }];
      const body = { acks, timeoutMs: 1_000, topicData: [{ name, topicId, partitionData }] };
      const { responses } = await ask(broker, produceApi, body);
      const code = responses[0]?.partitionResponses[0]?.errorCode ?? -1;
      told.set(`a write ${what} to ${partition}`, errorName(code));
      is.set(`a write ${what} to ${partition}`, errorName(due));
    }
    return differences(broker, told, is);
  });
  return (await Promise.all(found)).flat();
};

/**
 * An application may be stalled beyond the calm, and its member leave for that: a group of such
 * members alone may be empty when it is asked for, and would lose its offsets.
 */
function groupsThatKeepMembers({ groups, history, nowUs }: Truth): string[] {
  const stalls = history.operations.all.filter(
    ({ about, invokedUs, kind }) =>
      kind === 'stall-processing' && invokedUs + msToMicros(Number(about.durationMs)) > nowUs(),
  );
  const stalled = new Set(stalls.map(({ by }) => by));
  return [...liveStays(history.groups)].flatMap(([group, stays]) => {
    const hasMembers = (groups.find(group)?.members().length ?? 0) > 0;
    return hasMembers && stays.some(({ by }) => !stalled.has(by)) ? [group] : [];
  });
}

/** A stranger commits nothing, and a group with members is not deleted. */
export const whoMayNotActForGroups: Question = async ({ ask, brokers }, truth) => {
  const topic = [...truth.view.partitions.values()].find(isOrdinary);
  const names = [...groupsThatKeepMembers(truth), 'nobody-is-here'];
  if (topic === undefined) return [];
  const found = brokers.map(async (broker) => {
    const { results } = await ask(broker, deleteGroupsApi, { groupsNames: names });
    const codes = new Map(results.map(({ groupId, errorCode: code }) => [groupId, code]));
    const told = new Map<string, string>();
    const is = new Map<string, string>();
    for (const group of names) {
      const coordinator = truth.groups.find(group)?.coordinator;
      if (coordinator === undefined) continue; // no case
      const speaks = truth.view.partitions.get(coordinator)?.leader === broker;
      const orElse = (code: number) => errorName(speaks ? code : errorCode.notCoordinator);
      told.set(`deleting group ${group}`, errorName(codes.get(group) ?? -1));
      is.set(`deleting group ${group}`, orElse(errorCode.nonEmptyGroup));
      const partitions = [{ partitionIndex: 0, committedOffset: 0 }];
      const topics = [{ name: topicOf(topic.partition), topicId: topic.topicId, partitions }];
      const who = { memberId: 'a stranger', generationIdOrMemberEpoch: 1 };
      const answer = await ask(broker, offsetCommitApi, { groupId: group, ...who, topics });
      const code = answer.topics[0]?.partitions[0]?.errorCode ?? -1;
      told.set(`a commit by an unknown member in group ${group}`, errorName(code));
      is.set(`a commit by an unknown member in group ${group}`, orElse(errorCode.unknownMemberId));
    }
    return differences(broker, told, is);
  });
  return (await Promise.all(found)).flat();
};
