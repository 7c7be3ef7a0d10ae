import { expect, it } from 'vitest';
import { BusyMeter, splitGap } from '../../src/services/checks/loops/meter.ts';

/** The second in which the meter trips for a process with this busy share, or null. */
function tripsAt(shareAt: (second: number) => number, recordsPerSecond = 0): number | null {
  let nowUs = 0;
  const meter = new BusyMeter((sinceUs) => (recordsPerSecond * (nowUs - sinceUs)) / 1e6);
  for (let second = 1; second <= 1_000; second++) {
    nowUs = second * 1e6;
    const busyUs = shareAt(second) * 1e6;
    if (meter.add(nowUs, busyUs, 1e6 - busyUs)) return second;
  }
  return null;
}

it('trips after 20 s without a wait', () => {
  expect(tripsAt((second) => (second > 100 ? 1 : 0))).toBe(120);
});

it('trips although the loop waits for a moment now and then', () => {
  expect(tripsAt(() => 0.99)).toBe(23);
});

it('does not trip for a process that is busy for 85 % of the time', () => {
  expect(tripsAt(() => 0.85)).toBeNull();
});

it('forgets a busy time that has ended', () => {
  expect(tripsAt((second) => (second % 25 < 19 ? 1 : 0))).toBeNull();
});

it('allows 50 ms for each record', () => {
  expect(tripsAt(() => 1, 5)).toBe(27);
  expect(tripsAt(() => 1, 20)).toBeNull();
});

it.each([
  [1_000, 'response', 'write', [1_000, 0]],
  [5_000, 'response', 'write', [0, 5_000]],
  [5_000, 'write', 'response', [5_000, 0]],
  [5_000, 'connect', 'write', [5_000, 0]],
  [5_000, 'write', 'write', [0, 5_000]],
  [90_000, 'write', 'response', [0, 10_000]],
  [30, 'write', 'response', [200, 0]],
  [0, 'write', 'response', [0, 0]],
])('splits %i µs between a %s and a %s into busy and idle time', (gapUs, after, before, split) => {
  expect(splitGap(gapUs, after, before)).toEqual(split);
});
