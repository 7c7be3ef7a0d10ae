import { describe, expect, it } from 'vitest';
import type { ClientError } from '../../../../src/kafka/client/errors.ts';
import { assignors } from '../../../../src/kafka/client/group/assign/assignors.ts';
import { GroupConsumer } from '../../../../src/kafka/client/group/group-consumer.ts';
import type { GroupConsumerOptions } from '../../../../src/kafka/client/group/group-types.ts';
import { offsetCommitApi } from '../../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { joinGroupApi } from '../../../../src/kafka/protocol/apis/11-join-group.ts';
import { heartbeatApi } from '../../../../src/kafka/protocol/apis/12-heartbeat.ts';
import { syncGroupApi } from '../../../../src/kafka/protocol/apis/14-sync-group.ts';
import { consumerGroupHeartbeatApi } from '../../../../src/kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { GroupLab, type Mishap, nameOf, verdictOf } from './group-lab.ts';
import { textOf } from './scripted-world.ts';

/** A consumer with Kafka's defaults, of two partitions with three records each. */
async function subscribed(options: Partial<GroupConsumerOptions> = {}) {
  const lab = new GroupLab(2);
  for (const partition of [0, 1]) lab.write(partition, 3);
  const consumer = new GroupConsumer(await lab.parts(), { groupId: 'g', ...options });
  consumer.subscribe(['t']);
  /** Polls five times a second. */
  const read = async (seconds: number): Promise<string[]> => {
    const names: string[] = [];
    for (let i = 0; i < seconds * 5; i++) {
      names.push(...consumer.poll().map(nameOf));
      await lab.pass(0.2);
    }
    return names.sort();
  };
  return { lab, consumer, read };
}

describe('a new partition', () => {
  it('begins at a commit, be it of 0, and otherwise at the end', async () => {
    const started: unknown[] = [];
    const { lab, consumer, read } = await subscribed({ onStart: (_, at) => started.push(at) });
    lab.group.offsets.set('t:0', 0);
    expect(await read(2)).toEqual(['t0@0', 't0@1', 't0@2']);
    expect([started, consumer.position('t', 1)]).toEqual([[0, null], 3]);
  });

  it('takes the epoch of its commit along; one left out of the answer has no commit', async () => {
    const started: unknown[] = [];
    const { lab, consumer, read } = await subscribed({ onStart: (_, at) => started.push(at) });
    const found = { partitionIndex: 0, committedOffset: 3, committedLeaderEpoch: 0, metadata: '' };
    const topics = [{ name: 't', partitions: [{ ...found, errorCode: 0 }] }];
    lab.cluster.answer(offsetFetchApi, { groups: [{ groupId: 'g', topics, errorCode: 0 }] });
    await read(1);
    consumer.seek('t', 1, 2);
    await lab.outcome(consumer.commit());
    expect(started).toEqual([3, null]);
    expect(lab.cluster.seen(offsetCommitApi)[0]?.body.topics[0]?.partitions).toMatchObject([
      { committedOffset: 3, committedLeaderEpoch: 0 },
      { committedOffset: 2, committedLeaderEpoch: -1 },
    ]);
  });

  it.each<[string, (consumer: GroupConsumer) => void, string[]]>([
    ['sought', (consumer) => consumer.seek('t', 0, 3), ['t1']],
    ['given up', (consumer) => [consumer.unsubscribe(), consumer.poll()], []],
    ['ended', (consumer) => consumer.abort(), []],
  ])('that is %s while its commit is asked for does not begin there', async (_, act, expected) => {
    const told: string[] = [];
    const { lab, consumer } = await subscribed({
      onStart: (partition) => told.push(textOf([partition])),
      onError: ({ kind }) => told.push(kind),
    });
    await lab.pass(1);
    consumer.poll();
    act(consumer);
    await lab.pass(1);
    expect(told).toEqual(expected);
  });

  it('is not asked for where the listener has sought', async () => {
    const { lab, consumer, read } = await subscribed({
      onAssigned: (all) => {
        for (const { partition } of all) consumer.seek('t', partition, 2);
      },
    });
    expect([await read(1), lab.count(offsetFetchApi)]).toEqual([['t0@2', 't1@2'], 0]);
  });

  it('whose commit lies beyond its end is reset, and the application is told', async () => {
    const resets: string[] = [];
    const { lab, read } = await subscribed({ onReset: (reset) => resets.push(textOf([reset])) });
    lab.group.offsets.set('t:1', 9);
    await read(2);
    expect(resets).toEqual(['t1']);
  });

  it.each([
    [[0], ['t1@1', 't1@2'], ['t1 broker failed GROUP_AUTHORIZATION_FAILED'], 2],
    [[0, 1], [], [], 1],
  ])('is asked for until it is known, or sought: %j', async (sought, ...expected) => {
    const errors: string[] = [];
    const { lab, consumer, read } = await subscribed({
      onError: (error, topic, partition) => errors.push(`${topic}${partition} ${verdictOf(error)}`),
    });
    lab.group.offsets.set('t:0', 0).set('t:1', 1);
    lab.upset(offsetFetchApi, 'groupAuthorizationFailed');
    await lab.pass(1);
    consumer.poll();
    for (const partition of sought) consumer.seek('t', partition, 3);
    expect(await read(0.8)).toEqual([]);
    expect([await read(2), errors, lab.count(offsetFetchApi)]).toEqual(expected);
  });
});

describe('commits by time', () => {
  const options = { autoOffsetReset: 'earliest', autoCommitIntervalMs: 1000 } as const;

  it('come once an interval, of what has moved since the last commit of any kind', async () => {
    const { lab, consumer, read } = await subscribed(options);
    await read(1);
    expect(lab.group.commits).toEqual([]);
    await read(1.2);
    lab.write(1, 1);
    await read(0.6);
    expect(lab.group.commits).toEqual(['t0@3', 't1@3']);
    for (let i = 0; i < 2; i++) expect(await lab.outcome(consumer.commit())).toBe('done');
    await read(2);
    await lab.outcome(consumer.close());
    expect([lab.group.commits.slice(2), lab.count(offsetCommitApi)]).toEqual([['t1@4'], 2]);
  });

  it('make up for those that failed, which are logged', async () => {
    const { lab, consumer, read } = await subscribed(options);
    lab.upset(offsetCommitApi, 'invalidRequest', 'invalidRequest');
    await read(0.8);
    expect(await lab.outcome(consumer.commit(), 0.2)).toBe('broker failed INVALID_REQUEST');
    await read(2);
    expect(lab.group.commits).toEqual(['t0@3', 't1@3']);
    expect(lab.logged).toEqual([expect.stringMatching(/^warn: group g: a commit: .*INVALID_REQ/)]);
  });

  it('are made only while the application is inside, and on time while it waits', async () => {
    const { lab, consumer, read } = await subscribed(options);
    await read(0.8);
    await lab.pass(2.4);
    expect(lab.group.commits).toEqual([]);
    consumer.waitForRecords(() => {});
    await lab.pass(0.1);
    expect(lab.group.commits).toEqual(['t0@3', 't1@3']);
    consumer.pause(consumer.assignment());
    consumer.seek('t', 0, 1);
    await lab.pass(1);
    expect(lab.group.commits.slice(2)).toEqual(['t0@1']);
  });

  it('do not pile up behind a commit, and nobody is told of a commit of nothing', async () => {
    let asked = 0;
    const onCommit = () => {
      asked++;
      return () => {};
    };
    const { lab, consumer, read } = await subscribed({ ...options, onCommit });
    lab.upset(offsetCommitApi, 'silence');
    await read(0.8);
    for (const offsets of [undefined, []]) consumer.commitAsync(offsets, () => {});
    await read(3);
    expect(asked).toBe(1);
  });

  it('are made anew of a partition that another has had meanwhile', async () => {
    const { lab, consumer, read } = await subscribed(options);
    await read(2);
    lab.group.expire(consumer.member.memberId);
    lab.group.offsets.set('t:0', 1);
    expect(await read(4)).toEqual(['t0@1', 't0@2']);
    expect(lab.group.offsets.get('t:0')).toBe(3);
  });

  it('are none where they are turned off, not even at the end', async () => {
    const { lab, consumer, read } = await subscribed({ ...options, enableAutoCommit: false });
    await read(3);
    expect([await lab.outcome(consumer.close()), lab.group.commits]).toEqual(['done', []]);
  });
});

describe('an application', () => {
  it('counts as polling only while it waits for records, one wait at a time', async () => {
    const { lab, consumer } = await subscribed({ maxPollIntervalMs: 1000 });
    consumer.waitForRecords(() => {});
    expect(() => consumer.waitForRecords(() => {})).toThrow('one waits for records at a time');
    await lab.pass(3);
    expect(consumer.assignment()).toHaveLength(2);
    lab.write(0, 1);
    await lab.pass(2);
    expect([consumer.assignment(), lab.group.members.size]).toEqual([[], 0]);
  });

  it('gets nothing while its listener is at work, whose failure is logged', async () => {
    const rejects: ((error: Error) => void)[] = [];
    const { lab, consumer, read } = await subscribed({
      maxPollRecords: 2,
      onAssigned: () => new Promise((_, reject) => rejects.push(reject)),
    });
    await read(1);
    consumer.seek('t', 0, 0);
    expect(await read(1)).toEqual([]);
    const woken = new Promise<void>((resolve) => consumer.waitForRecords(resolve));
    expect(await lab.outcome(woken)).toBe('open');
    rejects[0]?.(new Error('no'));
    expect(await lab.outcome(woken)).toBe('done');
    expect(consumer.poll().map(nameOf)).toEqual(['t0@0', 't0@1']);
    expect(lab.logged).toEqual([expect.stringContaining('onAssigned: no (')]);
  });

  it('is not let go on by a listener that a loss has ended', async () => {
    const ends: (() => void)[] = [];
    const { lab, consumer, read } = await subscribed({
      autoOffsetReset: 'earliest',
      onAssigned: () => new Promise((resolve) => ends.push(resolve)),
    });
    await read(1);
    lab.group.expire(consumer.member.memberId);
    await read(3);
    consumer.seek('t', 0, 0);
    ends[0]?.();
    expect(await read(1)).toEqual([]);
    ends[1]?.();
    expect(await read(1)).toHaveLength(6);
  });
});

describe('the commit before a revocation', () => {
  /** It has read all, and gives it up: the commit meets with these. */
  async function revoking(...mishaps: Mishap[]) {
    const told: string[] = [];
    const { lab, consumer, read } = await subscribed({
      autoOffsetReset: 'earliest',
      autoCommitIntervalMs: 60_000,
      sessionTimeoutMs: 4000,
      heartbeatIntervalMs: 500,
      onLost: () => void told.push('lost'),
      onRevoked: () => {
        told.push('revoked');
        return consumer.commit();
      },
    });
    await read(1);
    lab.upset(offsetCommitApi, ...mishaps);
    consumer.unsubscribe();
    await read(0.2);
    return { lab, consumer, read, told };
  }

  it('leaves nothing for the listener to commit', async () => {
    const { lab, told } = await revoking();
    expect([told, lab.group.commits, lab.logged]).toEqual([['revoked'], ['t0@3', 't1@3'], []]);
  });

  it('is given up after a session, and the listener may try again', async () => {
    const { lab, read, told } = await revoking('silence');
    await read(3.6);
    expect(told).toEqual([]);
    await read(1);
    expect([told, lab.group.commits]).toEqual([['revoked'], ['t0@3', 't1@3']]);
    expect(lab.logged).toEqual([expect.stringContaining('before a revocation: the commit took')]);
  });

  it.each(['silence', 'unknownMemberId'] as const)(
    'that meets with %s and a loss is followed by no revocation',
    async (mishap) => {
      const { lab, consumer, read, told } = await revoking(mishap);
      lab.group.expire(consumer.member.memberId);
      await read(1);
      expect([told, consumer.assignment()]).toEqual([['lost'], []]);
    },
  );
});

describe('a consumer', () => {
  it('keeps a revoked partition until a commit that began in the listener has ended', async () => {
    const { lab, consumer, read } = await subscribed({
      autoOffsetReset: 'earliest',
      autoCommit: false,
      onRevoked: () => void consumer.commit().catch(() => {}),
    });
    await read(1);
    lab.upset(offsetCommitApi, ...Array(4).fill('coordinatorLoadInProgress'));
    consumer.unsubscribe();
    await read(0.2);
    expect([textOf(consumer.assignment()), lab.group.commits]).toEqual(['t0 t1', []]);
    await read(4);
    expect([consumer.assignment(), lab.group.commits]).toEqual([[], ['t0@3', 't1@3']]);
  });

  it('does not wake its application for what it keeps while it gives up the rest', async () => {
    const ends: (() => void)[] = [];
    const { lab, consumer, read } = await subscribed({
      assignors: ['cooperative-sticky'],
      onRevoked: () => new Promise((resolve) => ends.push(resolve)),
    });
    lab.cluster.addTopic('u', 1, 'AAAAAAAAAAAAAAAAAAAAAg');
    consumer.subscribe(['t', 'u']);
    await read(2);
    const woken = new Promise<void>((resolve) => consumer.waitForRecords(resolve));
    consumer.subscribe(['t']);
    lab.write(0, 1);
    expect(await lab.outcome(woken)).toBe('open');
    ends[0]?.();
    expect(await lab.outcome(woken)).toBe('done');
    expect([textOf(consumer.assignment()), consumer.paused()]).toEqual(['t0 t1', []]);
  });

  it('owns by no generation before its sync is answered, and beats on meanwhile', async () => {
    const { lab, consumer } = await subscribed({ heartbeatIntervalMs: 1000 });
    lab.upset(syncGroupApi, 'silence');
    await lab.pass(2.5);
    expect([consumer.member.epoch, lab.count(heartbeatApi)]).toEqual([1, 2]);
    expect(consumer.owner).toEqual({ memberId: 'm1', epoch: -1, instanceId: null });
  });

  it.each([true, false])('tells of its end, or else logs it (onError: %s)', async (has) => {
    const told: unknown[] = [];
    const onError = (error: ClientError, ...where: unknown[]) =>
      told.push(verdictOf(error), ...where);
    const { lab } = await subscribed(has ? { onError } : {});
    lab.upset(heartbeatApi, 'fencedInstanceId');
    await lab.pass(4);
    const line = /^warn: group g: the group: the group refuses this member .* \(\d+ ms\)$/;
    expect([told, lab.logged]).toEqual(
      has
        ? [['broker failed FENCED_INSTANCE_ID', '', -1], []]
        : [[], [expect.stringMatching(line)]],
    );
  });

  it('logs whatever a listener throws', async () => {
    const onAssigned = () => {
      throw 'no';
    };
    const { lab, read } = await subscribed({ onAssigned });
    await read(1);
    expect(lab.logged).toEqual([expect.stringContaining('g: onAssigned: no (')]);
  });

  it('shares out by an assignor of its application', async () => {
    const assign = () => new Map([['m1', [{ topic: 't', partition: 1 }]]]);
    const own = { ...assignors.range, name: 'own', assign };
    const { lab, consumer, read } = await subscribed({ assignors: [own] });
    await read(1);
    expect(lab.cluster.seen(joinGroupApi)[0]?.body.protocols).toMatchObject([{ name: 'own' }]);
    expect(textOf(consumer.assignment())).toBe('t1');
  });

  it('of KIP-848 hands a pattern to its coordinator at once', async () => {
    const { lab, consumer, read } = await subscribed({ groupProtocol: 'consumer' });
    await read(0.4);
    consumer.subscribePattern('t.*');
    await lab.pass(0.0015);
    const { body } = lab.cluster.seen(consumerGroupHeartbeatApi).at(-1)!;
    expect(body).toMatchObject({ subscribedTopicNames: [], subscribedTopicRegex: 't.*' });
  });

  it.each([
    ['classic', 'done'],
    ['consumer', 'unsupported-version failed'],
  ] as const)('of protocol %s commits without member epochs: %s', async (groupProtocol, is) => {
    const { lab, consumer, read } = await subscribed({ groupProtocol });
    lab.cluster.maxVersions.set(offsetCommitApi.key, 8);
    await read(1);
    expect(await lab.outcome(consumer.commit())).toBe(is);
  });
});
