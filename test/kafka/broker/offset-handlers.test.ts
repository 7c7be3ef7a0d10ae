import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import type { BrokerContext } from '../../../src/kafka/broker/context.ts';
import type { GroupCoordinator } from '../../../src/kafka/group/coordinator.ts';
import { GroupOffsets } from '../../../src/kafka/group/group-offsets.ts';
import type { Shard } from '../../../src/kafka/group/shard.ts';
import { listOffsetsApi } from '../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { offsetCommitApi } from '../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { offsetForLeaderEpochApi } from '../../../src/kafka/protocol/apis/23-offset-for-leader-epoch.ts';
import { offsetDeleteApi } from '../../../src/kafka/protocol/apis/47-offset-delete.ts';
import { consumerGroupHeartbeatApi } from '../../../src/kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { ListOffsetQuery } from '../../../src/kafka/replication/contract.ts';
import { answerTo, contextWith, emptyId, ordersId, smallImage, standIn } from './ask.ts';
import { codesOf, firstBeat, offsetAt, refusingWith, soleBroker, toldAt } from './coordinators.ts';

type Replicas = BrokerContext['replicas'];
type Group = NonNullable<ReturnType<Shard['groups']['get']>>;

function contextOf(replicas: Partial<Replicas>): BrokerContext {
  return contextWith({ image: smallImage(), replicas: replicas as Replicas });
}

describe('ListOffsets', () => {
  const asking = () => {
    const queries: ListOffsetQuery[] = [];
    const context = contextOf({
      listOffset: (query) => {
        queries.push(query);
        return { errorCode: 0, offset: 42, timestamp: 1000, leaderEpoch: 5 };
      },
    });
    return { context, queries };
  };
  const body = (...partitions: [index: number, timestamp: number][]) => ({
    replicaId: -1,
    isolationLevel: 1,
    topics: [
      {
        name: 'orders',
        partitions: partitions.map(([partitionIndex, timestamp]) => ({
          partitionIndex,
          timestamp,
          currentLeaderEpoch: 5,
        })),
      },
    ],
  });

  it('asks the replica and relays what it found', () => {
    const { context, queries } = asking();
    const answer = answerTo(context, listOffsetsApi, 7, body([0, -1]));
    expect(queries).toEqual([
      {
        topicId: zeroUuid,
        topic: 'orders',
        index: 0,
        replicaId: -1,
        readCommitted: true,
        currentLeaderEpoch: 5,
        timestamp: -1,
      },
    ]);
    expect(answer.topics[0]?.partitions).toMatchObject([
      { partitionIndex: 0, errorCode: 0, timestamp: 1000, offset: 42, leaderEpoch: 5 },
    ]);
  });

  it('refuses special timestamps below their version, and a partition named twice', () => {
    const { context } = asking();
    const codes = (version: number, ...partitions: [number, number][]) =>
      answerTo(context, listOffsetsApi, version, body(...partitions)).topics[0]?.partitions.map(
        (one) => one.errorCode,
      );
    expect(codes(7, [0, -1], [0, -2], [1, -1])).toEqual([errorCode.invalidRequest, 0]);
    expect(codes(6, [0, -3], [1, -7])).toEqual([
      errorCode.unsupportedVersion,
      errorCode.unsupportedVersion,
    ]);
    expect(codes(11, [0, -3], [1, -7])).toEqual([0, errorCode.unsupportedVersion]);
  });

  it.each([
    [0, 1],
    [-1, 1],
    [-2, 1],
    [-3, 7],
    [-4, 8],
    [-5, 9],
    [-6, 11],
  ])('understands timestamp %i from version %i on', (timestamp, since) => {
    const codeIn = (version: number) =>
      codesOf(answerTo(asking().context, listOffsetsApi, version, body([0, timestamp])));
    expect(codeIn(since)).toEqual([[0]]);
    if (since > 1) expect(codeIn(since - 1)).toEqual([[errorCode.unsupportedVersion]]);
  });

  it('answers a topic named twice once', () => {
    const { context } = asking();
    const [topic] = body([0, -1]).topics;
    const [other] = body([1, -1]).topics;
    const topics = [topic!, other!, topic!];
    const answer = answerTo(context, listOffsetsApi, 7, { ...body(), topics });
    const codes = answer.topics.map(({ name, partitions }) => [
      name,
      partitions.map((one) => [one.partitionIndex, one.errorCode]),
    ]);
    expect(codes).toEqual([
      [
        'orders',
        [
          [0, errorCode.invalidRequest],
          [1, 0],
        ],
      ],
    ]);
  });

  it('says nothing of a topic of which no partition is named', () => {
    expect(answerTo(asking().context, listOffsetsApi, 7, body()).topics).toEqual([]);
  });

  it('refuses an isolation level that does not exist, and spares old clients a code', () => {
    const { context } = asking();
    const codeOf = (version: number, code: number, isolationLevel: number) => {
      const failed = { errorCode: code, offset: -1, timestamp: -1, leaderEpoch: -1 };
      const asked = code === 0 ? context : contextOf({ listOffset: () => failed });
      const answer = answerTo(asked, listOffsetsApi, version, { ...body([0, -1]), isolationLevel });
      return answer.topics[0]?.partitions[0]?.errorCode;
    };
    expect(codeOf(5, 0, 7)).toBe(errorCode.unknownServerError);
    expect(codeOf(4, errorCode.offsetNotAvailable, 0)).toBe(errorCode.leaderNotAvailable);
    expect(codeOf(5, errorCode.offsetNotAvailable, 0)).toBe(errorCode.offsetNotAvailable);
  });
});

describe('OffsetForLeaderEpoch', () => {
  it('relays the end of an epoch', () => {
    const context = contextOf({
      endOffsetForEpoch: (topic, index, current, epoch) => ({
        errorCode: 0,
        leaderEpoch: epoch - 1,
        endOffset: topic.length + index + current,
      }),
    });
    const answer = answerTo(context, offsetForLeaderEpochApi, 2, {
      topics: [
        { topic: 'orders', partitions: [{ partition: 3, currentLeaderEpoch: 10, leaderEpoch: 8 }] },
      ],
    });
    expect(answer.topics[0]?.partitions).toEqual([
      { errorCode: 0, partition: 3, leaderEpoch: 7, endOffset: 19 },
    ]);
  });
});

describe('OffsetFetch of a group that is coordinated elsewhere', () => {
  const body = { groupId: 'billing', topics: [{ name: 'orders', partitionIndexes: [0] }] };
  const answerIn = (version: number) =>
    answerTo(refusingWith(errorCode.notCoordinator), offsetFetchApi, version, body);

  it('says so for each partition where the answer has no other place for it', () => {
    const partitions = [{ committedOffset: -1, errorCode: errorCode.notCoordinator }];
    expect(answerIn(1).topics).toMatchObject([{ name: 'orders', partitions }]);
  });

  it('says so once from version 2 on', () => {
    expect(answerIn(2)).toMatchObject({ errorCode: errorCode.notCoordinator, topics: [] });
  });
});

describe('OffsetFetch of topics that were deleted or made again', () => {
  const offsets = new GroupOffsets();
  for (const [topic, index, topicId] of [
    ['orders', 0, ordersId],
    ['orders', 1, emptyId],
    ['orders', 2, zeroUuid],
    ['gone', 0, emptyId],
  ] as const) {
    const times = { commitTimestamp: 0, expireTimestamp: -1 };
    const value = { ...times, offset: 7, leaderEpoch: 3, metadata: '', topicId };
    offsets.commit(offsets.apply(topic, index, value, 0), value, 0);
  }
  const shard = standIn<Shard>({
    groups: new Map([['g', standIn<Group>({ offsets })]]),
    isUnstable: (_group, _topic, index) => index === 2,
  });
  const groups = standIn<GroupCoordinator>({ shardOf: () => shard });
  const context = contextWith({ image: smallImage(), groups });
  const named = [{ name: 'orders', topicId: ordersId, partitionIndexes: [0, 1, 2] }];
  const told = (version: number, topics: typeof named | null, requireStable = false) =>
    answerTo(context, offsetFetchApi, version, {
      groups: [{ groupId: 'g', topics }],
      requireStable,
    }).groups[0]?.topics;
  const partitions = [toldAt(0, 7), toldAt(1), toldAt(2, 7)];

  it.each([9, 10])('tells nothing of the former topic of a name, in version %i', (version) => {
    expect(told(version, named)).toMatchObject([{ partitions }]);
  });

  it('tells of a topic that is gone by its name, but not where ids are used', () => {
    const gone = { name: 'gone', partitions: [toldAt(0, 7)] };
    expect(told(9, null)).toMatchObject([{ name: 'orders', partitions }, gone]);
    expect(told(10, null)).toMatchObject([{ topicId: ordersId, partitions }]);
  });

  it('hides unstable offsets where asked to, but says first that an id is unknown', () => {
    const unstable = { ...toldAt(2), errorCode: errorCode.unstableOffsetCommit };
    expect(told(10, null, true)?.[0]?.partitions).toEqual(partitions.with(2, unstable));
    const unknown = [{ name: '', topicId: 'cccccccccccccccccccccA', partitionIndexes: [2] }];
    expect(codesOf({ topics: told(10, unknown, true) ?? [] })).toEqual([
      [errorCode.unknownTopicId],
    ]);
  });
});

describe('committed offsets', () => {
  const { unknownTopicOrPartition: unknown, unknownTopicId } = errorCode;
  const topics = [{ name: 'orders', partitions: [offsetAt(0, 7, 'four'), offsetAt(1, 8)] }];

  it('are taken of partitions that exist and have a short note, and of no other', async () => {
    const { cluster } = await soleBroker();
    const partitions = [
      offsetAt(0, 7, 'four'),
      offsetAt(1, 8, 'five!'),
      offsetAt(2, 9),
      offsetAt(-1, 9),
    ];
    const answer = await cluster.call(1, offsetCommitApi, 9, {
      groupId: 'g',
      topics: [
        { name: 'absent', partitions: [offsetAt(0, 9)] },
        { name: 'bare', partitions: [] },
        { name: 'orders', partitions },
      ],
    });
    expect(codesOf(answer)).toEqual([
      [unknown],
      [0, errorCode.offsetMetadataTooLarge, unknown, unknown],
    ]);
    const all = await cluster.call(1, offsetFetchApi, 7, { groupId: 'g', topics: null });
    expect(all.topics).toEqual([{ name: 'orders', partitions: [toldAt(0, 7, 'four')] }]);
  });

  it('go by topic id in version 10, and many groups at once from version 8 on', async () => {
    const { cluster, topicId } = await soleBroker();
    const ids = [topicId, emptyId];
    const commits = ids.map((id) => ({ topicId: id, partitions: [offsetAt(1, 8)] }));
    const answer = await cluster.call(1, offsetCommitApi, 10, { groupId: 'g', topics: commits });
    expect(codesOf(answer)).toEqual([[0], [unknownTopicId]]);
    const named = ids.map((id) => ({ topicId: id, partitionIndexes: [1] }));
    const groups = [
      { groupId: 'g', topics: named },
      { groupId: 'g', topics: null },
      { groupId: 'absent', topics: null },
    ];
    const found = { topicId, partitions: [toldAt(1, 8)] };
    const notFound = {
      topicId: emptyId,
      partitions: [{ ...toldAt(1), errorCode: unknownTopicId }],
    };
    expect((await cluster.call(1, offsetFetchApi, 10, { groups })).groups).toMatchObject([
      { groupId: 'g', errorCode: 0, topics: [found, notFound] },
      { groupId: 'g', errorCode: 0, topics: [found] },
      { groupId: 'absent', errorCode: 0, topics: [] },
    ]);
    for (const version of [8, 9]) {
      const byName = [{ groupId: 'g', topics: [{ name: 'orders', partitionIndexes: [0, 1] }] }];
      const [told] = (await cluster.call(1, offsetFetchApi, version, { groups: byName })).groups;
      expect(told?.topics).toMatchObject([
        { name: 'orders', partitions: [toldAt(0), toldAt(1, 8)] },
      ]);
    }
  });

  it('are refused to an unknown or stale member, by a code that its version knows', async () => {
    const { cluster } = await soleBroker();
    const commit = async (version: number, groupId: string, generationIdOrMemberEpoch: number) => {
      const body = { groupId, memberId: 'm', generationIdOrMemberEpoch, topics };
      return codesOf(await cluster.call(1, offsetCommitApi, version, body))[0]?.[0];
    };
    expect(await commit(8, 'absent', 1)).toBe(errorCode.illegalGeneration);
    expect(await commit(9, 'absent', 1)).toBe(errorCode.groupIdNotFound);
    const memberEpoch =
      (await cluster.call(1, consumerGroupHeartbeatApi, 1, firstBeat)).memberEpoch + 1;
    expect(await commit(8, 'new', memberEpoch)).toBe(errorCode.unsupportedVersion);
    expect(await commit(9, 'new', memberEpoch)).toBe(errorCode.staleMemberEpoch);
    const groups = [{ groupId: 'new', memberId: 'm', memberEpoch, topics: null }];
    expect((await cluster.call(1, offsetFetchApi, 9, { groups })).groups).toEqual([
      { groupId: 'new', topics: [], errorCode: errorCode.staleMemberEpoch },
    ]);
    expect(await cluster.fetchAt(1, 'new', 0)).toBe(-1);
  });

  it('are deleted one by one, unless members read their topic', async () => {
    const { cluster } = await soleBroker();
    await cluster.call(1, offsetCommitApi, 8, { groupId: 'new', topics });
    const deleted = (groupId: string, ...indexes: number[]) =>
      cluster.call(1, offsetDeleteApi, 0, {
        groupId,
        topics: [
          { name: 'bare', partitions: [] },
          { name: 'orders', partitions: indexes.map((partitionIndex) => ({ partitionIndex })) },
          { name: 'absent', partitions: [{ partitionIndex: 0 }] },
        ],
      });
    expect(await deleted('absent', 0)).toMatchObject({
      errorCode: errorCode.groupIdNotFound,
      topics: [],
    });
    expect(codesOf(await deleted('new', 0, 2, -1))).toEqual([[0, unknown, unknown], [unknown]]);
    await cluster.call(1, consumerGroupHeartbeatApi, 1, firstBeat);
    expect(codesOf(await deleted('new', 1))[0]).toEqual([errorCode.groupSubscribedToTopic]);
    expect([await cluster.committed('new', 0), await cluster.committed('new', 1)]).toEqual([-1, 8]);
  });

  it('are not taken by a broker that does not coordinate their group', () => {
    const code = errorCode.notCoordinator;
    const answer = answerTo(refusingWith(code), offsetCommitApi, 8, { groupId: 'g', topics });
    expect(codesOf(answer)).toEqual([[code, code]]);
  });
});
