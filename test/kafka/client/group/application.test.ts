import { describe, expect, it } from 'vitest';
import { GroupConsumer } from '../../../../src/kafka/client/group/group-consumer.ts';
import type { GroupConsumerOptions } from '../../../../src/kafka/client/group/group-types.ts';
import { offsetCommitApi } from '../../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { GroupLab, nameOf, verdictOf } from './group-lab.ts';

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
