import { expect, it, vi } from 'vitest';
import { GroupConsumer } from '../../../src/kafka/client/group/group-consumer.ts';
import { groupTrial } from './group-trial.ts';

const resultOf = async (group: object) => (await groupTrial(group, [])).result;

it('does not pass a group that loses its partitions before each commit', async () => {
  expect(await resultOf({ processingMs: 20_000, maxPollIntervalMs: 15_000 })).toMatchObject({
    verdict: 'inconclusive',
    reason:
      'group billing received records but never committed one: processingMs (20000) is not ' +
      'below maxPollIntervalMs (15000); lower processingMs or raise maxPollIntervalMs',
  });
});

it('excuses a group without a commit only if every member has unsubscribed', async () => {
  const leaves = (by) => ({ kind: 'resubscribe', by, atMs: 5_000, topics: [], pattern: 'none.*' });
  const slow = { processingMs: 20_000, maxPollIntervalMs: 15_000 };
  const { result } = await groupTrial(slow, [leaves('m1'), leaves('m2')]);
  expect(result.verdict).toBe('pass');
  expect(result.exercised['group-keeps-consuming'].skipped).toHaveProperty('unsubscribed', 1);
  expect((await groupTrial(slow, [leaves('m1')])).result.verdict).toBe('inconclusive');
});

it('passes a group that finishes just in time', async () => {
  expect(await resultOf({ processingMs: 2_500 })).toMatchObject({ verdict: 'pass' });
});

it('does not pass a group whose pattern matches no topic', async () => {
  expect(await resultOf({ pattern: 'none.*' })).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining('group billing was never assigned a partition'),
  });
});

it('waits for a group that has had no chance to start', async () => {
  const script = [
    { kind: 'join-late', by: 'm1', atMs: 7_000 },
    { kind: 'leave-group', by: 'm1', atMs: 7_001, durationMs: 15_000 },
  ];
  expect((await groupTrial({ members: 1 }, script)).result.verdict).toBe('pass');
});

it('reads by a pattern with a heartbeat version that has none', async () => {
  const group = { protocol: 'consumer', pattern: 'o.*' };
  expect((await groupTrial(group, [], { versionsBack: 1 })).result.verdict).toBe('pass');
});

it('fails a group that is not assigned the topics of its pattern', async () => {
  const { subscribePattern } = GroupConsumer.prototype;
  const spy = vi.spyOn(GroupConsumer.prototype, 'subscribePattern');
  spy.mockImplementation(function () {
    subscribePattern.call(this, 'none');
  });
  const { violations } = await resultOf({ pattern: 'o.*' }).finally(() => spy.mockRestore());
  expect(violations.map(({ property }) => property)).toContain('group-converges');
});
