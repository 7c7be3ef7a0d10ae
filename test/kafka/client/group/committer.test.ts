import { describe, expect, it } from 'vitest';
import { Committer } from '../../../../src/kafka/client/group/committer.ts';
import { CoordinatorLink } from '../../../../src/kafka/client/group/coordinator-link.ts';
import {
  commitError,
  fetchedOffsets,
  fetchRequest,
  takesSome,
} from '../../../../src/kafka/client/group/offset-requests.ts';
import { offsetCommitApi } from '../../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { findCoordinatorApi } from '../../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { GroupLab, type Mishap } from './group-lab.ts';

const t0 = { topic: 't', partition: 0 };
/** A second holds four attempts, with the pauses between them. */
const fourTimes = (mishap: Mishap): Mishap[] => Array(4).fill(mishap);

async function committing(hasMemberEpochs = false) {
  const lab = new GroupLab();
  lab.group.newMembers.set('m', { epoch: 3, topics: [], owned: [] });
  const client = await lab.parts({ requestTimeoutMs: 300 });
  const member = { memberId: 'm', epoch: 3, instanceId: 'i' };
  const refused: number[] = [];
  const committer = new Committer({
    settings: client.settings,
    link: new CoordinatorLink(client, 'g'),
    groupId: 'g',
    hasMemberEpochs,
    identity: () => ({ ...member }),
    refused: (_, code) => refused.push(code),
  });
  const commit = (offsets = [{ ...t0, offset: 1 }]) =>
    new Promise<void>((resolve, reject) =>
      committer.commit(offsets, 1_000_000, (error) => (error ? reject(error) : resolve())),
    );
  const fetch = () =>
    new Promise((resolve, reject) =>
      committer.fetch([t0], 1_000_000, (found, error) => (error ? reject(error) : resolve(found))),
    );
  return { lab, member, refused, committer, commit, fetch };
}

describe.each([
  ['commit', offsetCommitApi],
  ['fetch', offsetFetchApi],
] as const)('a %s of offsets', (act, api) => {
  it.each<[Mishap[], string, number, number]>([
    [['notCoordinator'], 'done', 2, 2],
    [['coordinatorNotAvailable'], 'done', 2, 2],
    [['silence'], 'done', 2, 2],
    [['requestTimedOut', 'staleMemberEpoch'], 'done', 3, 1],
    [['unknownTopicOrPartition'], 'broker failed UNKNOWN_TOPIC_OR_PARTITION', 1, 1],
    [fourTimes('coordinatorLoadInProgress'), 'timeout failed COORDINATOR_LOAD_IN_PROGRESS', 4, 4],
  ])('that meets with %j is %s, after %i attempts and %i look-ups', async (mishaps, ...all) => {
    const { lab, refused, [act]: ask } = await committing();
    lab.upset(api, ...mishaps);
    expect([await lab.outcome(ask()), lab.count(api), lab.count(findCoordinatorApi)]).toEqual(all);
    expect(refused).toEqual([]);
  });

  it('that finds no coordinator has certainly failed', async () => {
    const { lab, [act]: ask } = await committing();
    lab.upset(findCoordinatorApi, ...fourTimes('coordinatorNotAvailable'));
    expect(await lab.outcome(ask())).toBe('timeout failed NETWORK_EXCEPTION');
  });

  it.each([
    'unknownMemberId',
    'illegalGeneration',
    'fencedInstanceId',
    'fencedMemberEpoch',
  ] as const)('that meets with %s fails, and the member is told', async (name) => {
    const { lab, refused, [act]: ask } = await committing();
    lab.upset(api, name);
    expect(await lab.outcome(ask())).toMatch(act === 'commit' ? /^fenced failed/ : / failed /);
    expect(refused).toEqual([errorCode[name]]);
  });

  it.each([
    [false, 10, [9]],
    [false, 8, [8]],
    [true, 9, [9]],
    [true, 8, []],
  ])('with member epochs %s goes to a broker of version %i in %j', async (has, newest, sent) => {
    const { lab, [act]: ask } = await committing(has);
    lab.cluster.maxVersions.set(api.key, newest);
    const outcome = await lab.outcome(ask(), 0.05);
    expect(lab.cluster.seen(api).map(({ version }) => version)).toEqual(sent);
    expect(outcome).toBe(sent.length > 0 ? 'done' : 'unsupported-version failed');
  });
});

describe('a commit', () => {
  it('is signed by its member, and has the last word about each partition', async () => {
    const { lab, commit } = await committing();
    const full = { ...t0, offset: 2, leaderEpoch: 4, metadata: 'x' };
    await lab.outcome(commit([{ ...t0, offset: 1 }, { ...t0, partition: 1, offset: 5 }, full]));
    const partitions = [
      { partitionIndex: 0, committedOffset: 2, committedLeaderEpoch: 4, committedMetadata: 'x' },
      { partitionIndex: 1, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: '' },
    ];
    const signed = { memberId: 'm', generationIdOrMemberEpoch: 3, groupInstanceId: 'i' };
    const body = { ...signed, groupId: 'g', topics: [{ name: 't', partitions }] };
    expect(lab.cluster.seen(offsetCommitApi)).toMatchObject([{ body }]);
  });

  it.each<[Mishap[], string]>([
    [['unknownServerError'], 'broker unknown'],
    [['silence', 'invalidRequest'], 'broker unknown'],
    [['requestTimedOut', 'invalidRequest'], 'broker unknown'],
    [['notCoordinator', 'rebalanceInProgress'], 'fenced unknown'],
    [['coordinatorLoadInProgress', 'rebalanceInProgress'], 'fenced failed'],
  ])('that meets with %j says whether it may have happened: %s', async (mishaps, outcome) => {
    const { lab, commit } = await committing();
    lab.upset(offsetCommitApi, ...mishaps);
    expect(await lab.outcome(commit())).toContain(outcome);
  });

  it.each([
    ['illegalGeneration', 'done'],
    ['unknownMemberId', 'fenced failed UNKNOWN_MEMBER_ID'],
  ] as const)('that meets with %s when the next generation has begun is %s', async (code, is) => {
    const { lab, member, commit } = await committing();
    lab.upset(offsetCommitApi, code);
    const committed = commit();
    member.epoch = 4;
    expect(await lab.outcome(committed)).toBe(is);
  });

  it.each([
    [-1, 'fenced failed', 0],
    [0, 'done', 1],
  ])('at epoch %i is %s', async (epoch, outcome, sent) => {
    const { lab, member, commit } = await committing();
    member.epoch = epoch;
    expect([await lab.outcome(commit()), lab.count(offsetCommitApi)]).toEqual([outcome, sent]);
  });
});

describe('an abandoned commit', () => {
  it.each([
    ['that is on its way', [{ ...t0, offset: 9 }], ['none'], 'fenced unknown'],
    ['of nothing', [], [], 'done'],
  ] as const)('%s does not answer for the next', async (_, offsets, answers, outcome) => {
    const { lab, committer, commit } = await committing();
    lab.upset(offsetCommitApi, ...answers, 'invalidRequest');
    const abandoned = commit([...offsets]);
    committer.abandon('lost');
    const next = commit();
    expect(await lab.outcome(abandoned, 0)).toBe(outcome);
    expect(await lab.outcome(next)).toBe('broker failed INVALID_REQUEST');
  });

  it('does not cut short the pause of the next', async () => {
    const { lab, committer, commit } = await committing();
    await lab.outcome(commit());
    lab.upset(offsetCommitApi, 'requestTimedOut', 'requestTimedOut');
    await lab.outcome(commit(), 0.07);
    committer.abandon('lost');
    const next = commit();
    expect([await lab.outcome(next, 0.07), await lab.outcome(next)]).toEqual(['open', 'done']);
  });
});

it('a committer is idle when no commit waits, not even one made when it was idle', async () => {
  const { lab, committer, commit } = await committing();
  const commitsWhenIdle: number[] = [];
  const note = () => commitsWhenIdle.push(lab.group.commits.length);
  committer.whenIdle(note);
  const both = Promise.all([commit(), commit()]);
  for (const callback of [note, commit, note]) committer.whenIdle(callback);
  await lab.outcome(both);
  const abandoned = commit();
  committer.whenIdle(note);
  committer.abandon('lost');
  expect(commitsWhenIdle).toEqual([0, 2, 3, 3]);
  await lab.outcome(abandoned);
});

it.each([
  [[[0], [0, 3, 29]], 3, true],
  [[[29], [3, 0]], 29, true],
  [[[29], [3]], 29, false],
])(
  'an answer to a commit with the codes %j has the error %i, and takes some: %s',
  (codes, ...all) => {
    const topics = codes.map((ofTopic, at) => ({
      name: `t${at}`,
      topicId: '',
      partitions: ofTopic.map((errorCode, partitionIndex) => ({ partitionIndex, errorCode })),
    }));
    const answer = { throttleTimeMs: 0, topics };
    expect([commitError(answer), takesSome(answer)]).toEqual(all);
  },
);

describe('a question for offsets', () => {
  it('outlasts a rebalance, of which the member is told', async () => {
    const { lab, refused, fetch } = await committing();
    lab.upset(offsetFetchApi, 'rebalanceInProgress');
    expect([await lab.outcome(fetch()), refused]).toEqual([
      'done',
      [errorCode.rebalanceInProgress],
    ]);
  });

  it('is answered once, though the committer is closed before or after', async () => {
    const { lab, committer } = await committing();
    const heard: unknown[] = [];
    for (const seconds of [1, 0]) {
      committer.fetch([t0], 1_000_000, (_, error) => heard.push(error?.kind));
      await lab.pass(seconds);
    }
    committer.close();
    await lab.pass(1);
    expect(heard).toEqual([undefined, 'closed']);
  });

  it.each([
    [0, 'm'],
    [-1, null],
  ])('at epoch %i is signed by %s, and wants stable ones', (memberEpoch, memberId) => {
    const topics = [{ name: 't', partitionIndexes: [0] }];
    const groups = [{ groupId: 'g', memberId, memberEpoch, topics }];
    const request = fetchRequest('g', { memberId: 'm', epoch: memberEpoch, instanceId: null }, [
      t0,
    ]);
    expect(request).toEqual({ groupId: 'g', topics, groups, requireStable: true });
  });

  it('is answered with the first error of a partition, also by an old broker', () => {
    const each = { partitionIndex: 0, committedOffset: 7, committedLeaderEpoch: 2, errorCode: 0 };
    const partitions = [
      { ...each, metadata: 'x', errorCode: 88 },
      { ...each, metadata: null },
    ];
    const answer = {
      throttleTimeMs: 0,
      errorCode: 0,
      groups: [],
      topics: [{ name: 't', partitions }],
    };
    const offsets = ['x', ''].map((metadata) => ({ ...t0, offset: 7, leaderEpoch: 2, metadata }));
    expect(fetchedOffsets(answer)).toEqual({ errorCode: 88, offsets });
  });
});
