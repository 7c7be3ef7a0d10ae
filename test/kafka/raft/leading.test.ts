import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { describeQuorum } from '../../../src/kafka/raft/describe-quorum.ts';
import type { FetchRequest } from '../../../src/kafka/raft/messages.ts';
import { Endpoints } from '../../../src/kafka/raft/voters/endpoints.ts';
import { configOf } from './cluster.ts';
import { emptyFetch, key, leading, Replica } from './replica.ts';

const { invalidRequest, fencedLeaderEpoch, unknownLeaderEpoch, notLeaderOrFollower } = errorCode;
const nothing = { kind: 'fetch', ...emptyFetch };
const five = { voters: [1, 2, 3, 4, 5] };
const otherDisk = { replica: { id: 2, directoryId: 'other' } };

describe('a leader', () => {
  it.each<[Partial<FetchRequest>, object]>([
    [{ maxWaitUs: -1 }, { errorCode: invalidRequest }],
    [{ fetchOffset: -1 }, { errorCode: invalidRequest }],
    [{ lastFetchedEpoch: -1 }, { errorCode: invalidRequest }],
    [{ lastFetchedEpoch: 4 }, { errorCode: invalidRequest }],
    [{ epoch: 2, lastFetchedEpoch: 2 }, { errorCode: fencedLeaderEpoch }],
    [{ epoch: 4 }, { errorCode: unknownLeaderEpoch }],
    [{ replica: key(1) }, { errorCode: notLeaderOrFollower }],
    [{ lastFetchedEpoch: 2 }, { diverging: { leaderEpoch: 2, endOffset: 2 } }],
  ])('does not count a fetch with %j, and answers %j', (look, answer) => {
    const leader = leading();
    expect(leader.fetch(2, 3, look)).toEqual([{ ...nothing, ...answer }]);
    expect(leader.machine.highWatermark).toBe(-1);
  });

  it('commits, once, what a majority of the voters has of its own epoch', () => {
    const leader = leading(five);
    for (const id of [3, 9, -1]) leader.fetch(id, 3);
    leader.fetch(2, 3, otherDisk);
    leader.fetch(4, 2);
    expect(leader.take('committed')).toEqual([]);
    for (const id of [4, 5])
      expect(leader.fetch(id, 3)).toEqual([{ ...nothing, highWatermark: 3 }]);
    expect(leader.take('committed')).toEqual([
      { kind: 'committed', highWatermark: 3, epoch: 3, isLeader: true },
    ]);
  });

  it('lets a fetch wait while appends linger, flushes those once, and gives what fits', () => {
    const leader = leading().append('x').pass(10).append('y');
    expect(leader.fetch(8, 2, { maxWaitUs: 99_000 })).toHaveLength(1);
    const answers = leader.fetch(9, 3, { maxWaitUs: 99_000, maxBytes: 1 });
    expect([leader.pass(24_989).take('flush'), answers]).toEqual([[], []]);
    expect(leader.pass(1).take('flush')).toHaveLength(1);
    expect(answers).toEqual([{ ...nothing, records: leader.log.read(3, 1) }]);
    expect(leader.pass().take('flush')).toEqual([]);
  });

  it('answers each waiting fetch at its own time, and the rest when it resigns', () => {
    const leader = leading();
    const answers = [200, 100].map((maxWaitUs) => leader.fetch(9, 3, { maxWaitUs }));
    expect([leader.dueInUs, leader.pass().dueInUs]).toEqual([100, 100]);
    leader.machine.resign(leader.nowUs);
    expect(answers).toEqual([[{ ...nothing, errorCode: notLeaderOrFollower }], [nothing]]);
  });

  it.each([
    [[2, 3], [], 'leader'],
    [[2, 2, 9], [], 'resigned'],
    [[], [2, 3], 'leader'],
  ])('heard by %j, then %j, is %s when its first term of 3 s ends', (first, then, role) => {
    const leader = leading(five).pass(1);
    for (const id of first) leader.fetch(id, 3);
    leader.pass(2_999_998);
    for (const id of then) leader.fetch(id, 3);
    expect(leader.pass(1).state[0]).toBe(role);
  });

  it('needs a whole majority anew for each further term', () => {
    const leader = leading(five);
    for (const id of [2, 3]) leader.fetch(id, 3);
    leader.pass(1).fetch(2, 3);
    expect(leader.pass(2_999_999).state[0]).toBe('resigned');
  });

  it('tells voters that were silent for half a fetch timeout who leads', () => {
    const leader = leading().answer(2).answer(3);
    leader.fetch(2, 3);
    leader.pass(1).fetch(3, 3);
    expect([leader.dueInUs, leader.sentTo()]).toEqual([999_999, []]);
    expect(leader.pass().take('send')).toMatchObject([
      { to: 2, request: { kind: 'begin-quorum-epoch', epoch: 3, leaderId: 1, voter: key(2) } },
    ]);
  });

  it('binds voters to their directories as they are seen, one committed record at a time', () => {
    const leader = leading({ isBound: false, voters: [1, 2, 3, 4] });
    const written = () => leader.log.entries.slice(3).map(({ text }) => text);
    leader.fetch(2, 3);
    expect(written()).toEqual([]);
    leader.fetch(3, 3);
    leader.fetch(4, 3);
    expect([written(), leader.take('flush').length]).toEqual([['voters 1@d1 2@d2 3@d3'], 1]);
    for (const end of [4, 5]) for (const id of [2, 3]) leader.flush().fetch(id, end);
    expect(written().slice(1)).toEqual(['voters 1@d1 2@d2 3@d3 4@d4']);
  });
});

describe('the description of the quorum', () => {
  const topic = { topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] };
  const described = ({ machine, log, nowUs }: Replica, topics = [topic]) => {
    const local = { id: 1, directoryId: 'd1', endOffset: log.endOffset };
    const now = { us: nowUs, wallMs: 5000 + nowUs / 1000 };
    return describeQuorum(new Endpoints(configOf(1, 3), () => []), machine, local, { topics }, now);
  };
  const partitionOf = (replica: Replica) => described(replica).topics[0]?.partitions[0];
  const state = (id: number, logEndOffset: number, fetched: number, caughtUp: number) => ({
    replicaId: id,
    replicaDirectoryId: `d${id}`,
    logEndOffset,
    lastFetchTimestamp: fetched,
    lastCaughtUpTimestamp: caughtUp,
  });

  it('tells of every voter, of replicas that observe, and of where the voters listen', () => {
    const leader = leading();
    for (const id of [2, 0, -1]) leader.fetch(id, 3);
    leader.pass(1000).fetch(2, 1, otherDisk);
    expect(partitionOf(leader)).toEqual({
      partitionIndex: 0,
      errorCode: 0,
      errorMessage: '',
      leaderId: 1,
      leaderEpoch: 3,
      highWatermark: 3,
      currentVoters: [state(1, 3, 7001, 7001), state(2, 3, 7000, 7000), state(3, -1, -1, -1)],
      observers: [
        state(0, 3, 7000, 7000),
        { ...state(2, 1, 7001, -1), replicaDirectoryId: 'other' },
      ],
    });
    const listeners = (id: number) => [{ name: 'CONTROLLER', host: `m${id}`, port: 9093 }];
    const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, listeners: listeners(nodeId) }));
    expect(described(leader)).toMatchObject({ errorCode: 0, nodes });
  });

  it('has a replica caught up as of its last fetch once it holds what there was then', () => {
    const leader = leading();
    const caughtUp = [2, 2, 4, 4, 7].map((offset, round) => {
      if (round > 0) leader.append('x').pass(1000);
      leader.fetch(9, offset);
      return partitionOf(leader)?.observers[0]?.lastCaughtUpTimestamp;
    });
    expect(caughtUp).toEqual([-1, -1, 7001, 7001, 7004]);
  });

  it('leaves out an observer that has not fetched for five minutes', () => {
    const leader = new Replica({ voters: [1], epoch: 2 });
    leader.fetch(9, 3);
    expect(partitionOf(leader.pass(299_999_999))?.observers).toHaveLength(1);
    expect(partitionOf(leader.pass(1))?.observers).toEqual([]);
  });

  it.each([
    ['a follower', [topic], notLeaderOrFollower],
    ['another topic', [{ ...topic, topicName: 'orders' }], errorCode.unknownTopicOrPartition],
    ['two topics', [topic, topic], errorCode.unknownTopicOrPartition],
  ])('holds nothing but an error from or about %s', (_, asked, code) => {
    const partition = {
      partitionIndex: 0,
      errorCode: code,
      errorMessage: null,
      leaderId: -1,
      leaderEpoch: -1,
      highWatermark: -1,
      currentVoters: [],
      observers: [],
    };
    const topics = asked.map(({ topicName }) => ({ topicName, partitions: [partition] }));
    const answer = described(new Replica({ leaderId: 2 }), asked);
    expect(answer).toEqual({ errorCode: 0, errorMessage: null, topics, nodes: [] });
  });
});
