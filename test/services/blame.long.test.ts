/** A correct service is not blamed for a limit of the trial, and a wrong one beside it still is. */
import { describe, expect, it } from 'vitest';
import { findCoordinatorApi } from '../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { encodeRequest } from '../../src/kafka/protocol/message.ts';
import { pathMatcher } from '../../src/services/declared/calls.ts';
import { billing, paid, program, run, script, topics } from '../kafka-services/kit.ts';

it.each([
  [0, false, 'pass'],
  [0, true, 'fail'],
  [1, false, 'inconclusive'],
])('dials port %i, and drops a record: %s', async (port, drops, verdict) => {
  const service = billing(({ n }, { host }) => {
    host.network.connect({ host: 'localhost', port }, { onData() {}, onClose() {} });
    return drops && n === 3;
  });
  expect((await run(service, { expect: paid() })).verdict).toBe(verdict);
});

it.each([
  ['/jobs:run', '/jobs%3Arun', true],
  ['/jobs%3arun', '/jobs:run/1', true],
  ['/é/*/x', '/%c3%a9/%zz%0A/x', true],
  ['/jobs/run', '/jobs%2Frun', false],
  ['/jobs:run', '/jobs%253Arun', false],
  ['/%2A', '/jobs', false],
])('the path %s matches %s: %s', (declared, called, matches) => {
  expect(pathMatcher(`http://runner${declared}`)(called)).toBe(matches);
});

it.each([
  ['topic third', billing(undefined, { to: 'third' })],
  ['none', billing(() => true)],
  [undefined, billing(({ n }) => n === 3)],
])('lists the writes only for a flow without any output: %s', async (seen, service) => {
  const more = { expect: paid(), topics: topics('orders', 'payments', 'third') };
  const { verdict, about } = await run(service, more);
  expect([verdict, about.writesSeen]).toEqual(['fail', seen]);
});

const runWorker = (args, more = {}) =>
  run(undefined, {
    machine: { entry: new URL('./blame.mjs', import.meta.url), args },
    topics: ['orders', 'payments'].map((name) => ({ name, partitions: 1 })),
    expect: paid(),
    ...more,
  });

it('shows the fault that held an overtaken write', async () => {
  const fault = { kind: 'at-effect', target: 'billing', operation: 'POST bank/pay' };
  const { steps } = await runWorker(['posts'], {
    ...script({ ...fault, actions: ['late-request'], forMs: 2_000, durationMs: 4_000 }),
    expect: paid({ to: { http: 'http://bank/pay' }, order: 'per-key' }),
  });
  expect(steps).toContain('fault');
});

it('shows a rejected send and its fault', async () => {
  const fault = { kind: 'at-effect', target: 'billing', operation: 'Produce payments' };
  const faults = script({ ...fault, actions: ['retriable-error'] });
  const more = { ...faults, expect: paid({ order: 'per-key' }) };
  const { result, about } = await runWorker(['detaches'], more);
  const steps = result.violations[0].evidence.filter(({ did }) => /^(fault|call)$/.test(did));
  expect(steps).toMatchObject([
    { kind: 'retriable-error' },
    { text: expect.stringContaining(about.id), reply: 'NOT_ENOUGH_REPLICAS' },
  ]);
  expect((await runWorker(['awaits'], more)).verdict).toBe('pass');
});

const runPoller = (...args) =>
  runWorker([], { machine: { entry: new URL('./polls.mjs', import.meta.url), args } });

it('follows a poll that calls itself', async () => {
  const { result, about } = await runPoller('plain', '3');
  expect(about.cause).toBe('dropped');
  const branch = result.violations[0].evidence.find(({ did }) => did === 'branch');
  expect(branch.site.text).toContain('dropped');
  expect((await runPoller('plain')).verdict).toBe('pass');
});

it('takes no gap in the probe for a cause', async () => {
  expect((await runPoller('hidden', '3')).about.cause).toBe('dropped');
});

it('names streams groups only for a service that looks for a group and cannot join', async () => {
  const seeks = program(async ({ host }) => {
    const broker = host.network.connect({ host: 'b1', port: 9092 }, { onData() {}, onClose() {} });
    broker.write(encodeRequest(findCoordinatorApi, 0, 1, 'billing', { key: 'billing' }));
  });
  const named = { verdict: 'inconclusive', reason: expect.stringContaining('streams group') };
  expect(await run(seeks, { expect: paid() })).toMatchObject(named);
  expect(await run(seeks)).toMatchObject(named);
  const idle = program(async () => {});
  expect((await run(idle, { expect: paid() })).verdict).toBe('fail');
});

describe('a pending timer', () => {
  const timed = (way, ms, { catchUpWithinMs, ...more } = {}) => {
    const entry = new URL('./blame.mjs', import.meta.url);
    return runWorker([], { machine: { entry, args: [way, String(ms)], catchUpWithinMs }, ...more });
  };

  it.each([
    ['retries', 120_000, 'pass'],
    ['forgets', 60_000, 'fail'],
  ])('is run: a service that %s after %i ms', async (way, ms, verdict) => {
    const outcome = await timed(way, ms);
    expect([outcome.verdict, outcome.warned.includes('timer-pending')]).toEqual([verdict, false]);
  });

  it('beyond the longest wait is inconclusive, even if gaps may pass', async () => {
    const { verdict, found, warned } = await timed('retries', 3_600_000, { complete: false });
    expect([verdict, found, warned.includes('timer-pending')]).toEqual(['inconclusive', [], true]);
  });

  it('does not extend a stated limit', async () => {
    expect((await timed('forgets', 3_600_000, { catchUpWithinMs: 20_000 })).verdict).toBe('fail');
  });

  it('does not excuse what an earlier process has lost', async () => {
    const crash = script({ kind: 'crash', target: 'billing', atMs: 8_000 });
    const phases = { warmUpMs: 0, chaosMs: 10_000, calmMs: 500 };
    const { found } = await timed('hourly', 3_600_000, { ...crash, phases });
    expect(found[0]).toMatch(/^flow-at-least-once/);
  });
});
