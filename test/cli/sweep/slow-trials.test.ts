import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SlowTrials } from '../../../src/sweep/workers/slow-trials.ts';

let said = [];
beforeEach(() => {
  said = [];
  vi.useFakeTimers();
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => said.push(text) > 0);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const backlog = { of: 'group billing', records: 900 };
const stage = { scenario: 'orders', purpose: 'the baseline', phase: 'calm', backlog };
const heartbeat = { virtualUs: 8_000_000, stage };

it('logs the oldest slow trial every minute, although its worker is silent', () => {
  const slow = new SlowTrials();
  for (const seed of ['5', '6']) slow.begin(seed).hear(heartbeat);
  vi.advanceTimersByTime(9_000);
  expect(said).toEqual([]);
  vi.advanceTimersByTime(171_000);
  const doing = 'the baseline, steady state, t=8.000 s, group billing lags by 900 records';
  expect(said).toEqual(
    ['10.0 s', '25.0 s', '55.0 s', '1:55', '2:55'].map((at) => `orders seed 5, ${at}: ${doing}\n`),
  );
});

it.each([
  [2_000, []],
  [4_000, ['a verdict\n  Finding its cause…\n']],
])('prints a verdict only if its story is late: after %i ms', (ms, expected) => {
  const task = new SlowTrials().begin('5');
  task.hear({ ...heartbeat, progress: 'a verdict' });
  vi.advanceTimersByTime(ms);
  task.end();
  vi.advanceTimersByTime(60_000);
  expect(said).toEqual(expected);
});
