/** Stories in which a fault occurs near the failure, and is not its whole cause. */
import { expect, it } from 'vitest';
import { flow, scenario } from '../../src/index.ts';
import { redis } from '../../src/redis.ts';
import { describeFailure } from '../../src/report/terminal.ts';
import { timedTrial } from '../../src/sweep/trial/timed-trial.ts';
import { fixture } from '../kafka-services/steps-kit.ts';

const stage = (words) => ({
  entry: fixture('hops.mjs'),
  args: words.split(' '),
  catchUpWithinMs: 12_000,
});
const crash = (target, atMs = 2_500) => ({ kind: 'crash', target, atMs, durationMs: 200 });
const idOf = ({ value }) => JSON.parse(value).id;
const paid = [flow({ from: 'orders', to: 'payments', id: idOf })];

async function storyOf(machines, script, more = {}) {
  const record = (n) => ({ key: 'k', value: JSON.stringify({ id: `o${n}` }) });
  const given = scenario({
    name: 'billing',
    description: 'Every order is paid.',
    cluster: {
      settings: {
        offsetsTopicNumPartitions: 1,
        transactionStateLogNumPartitions: 1,
        groupInitialRebalanceDelayMs: 0,
      },
    },
    topics: ['orders', 'payments'].map((name) => ({ name, partitions: 1 })),
    machines,
    load: [{ topic: 'orders', perSecond: 5, record, ...more.load }],
    phases: { warmUpMs: 0, chaosMs: 5_000, calmMs: 0 },
    faults: { script },
    expect: more.expect ?? [],
  });
  const { record: result } = await timedTrial(given, '1', {}, { locates: true });
  return { ...result.violations[0], text: describeFailure(result, '') };
}

it.each([
  ['a worker that had skipped the record', 'window pay 1', 4_500, 'left-in-store', false],
  ['the crash if the worker would have read the record', 'stack pay', 2_500, 'copy-lost', true],
])('after a crash of Redis, blames %s', async (_, worker, atMs, cause, hasLink) => {
  const machines = { cache: redis(), billing: stage('orders push'), last: stage(worker) };
  const more = { expect: paid, load: { count: 20 } };
  const { about, text } = await storyOf(machines, [crash('cache', atMs)], more);
  expect(about).toMatchObject({ service: 'last', cause });
  expect(text.includes('how to fix')).toBe(hasLink);
});

it('says that a crash lost only one copy of a record that Redis still has', async () => {
  const machines = { cache: redis(), billing: stage('orders pushAndPayLater') };
  const { text } = await storyOf(machines, [crash('billing')], { expect: paid });
  expect(text).toMatch(/One copy was lost while it was held in memory.*The record was still in/);
});

it('does not say that a service that is always too slow needs a fault to fail', async () => {
  const { about, text } = await storyOf({ billing: stage('orders paySlowly 1') }, [
    crash('billing'),
  ]);
  expect(about.cause).toBe('too-slow');
  expect(text).not.toMatch(/needs (a|this) fault/);
});

it.each([
  [undefined, 'crash-loop exit code 0'],
  ['always', 'redelivered'],
])('with restart %s, gives repeated exits with code 0 the cause %s', async (restart, cause) => {
  const billing = { ...stage('orders payOrExit'), catchUpWithinMs: 100_000, restart };
  expect((await storyOf({ billing }, [])).about.cause).toBe(cause);
});

it.each([
  ['one crash', ['billing'], 'needs this fault', 'at this time'],
  ['two crashes at once', ['billing', 'cache'], 'needs a fault at this time', 'needs this fault'],
])('with %s, claims only what the controls have shown', async (_, targets, said, unsaid) => {
  const machines = { cache: redis(), billing: stage('orders payUnlessLocked') };
  const { text } = await storyOf(
    machines,
    targets.map((one) => crash(one)),
  );
  expect(text).toContain(said);
  expect(text).not.toContain(unsaid);
});
