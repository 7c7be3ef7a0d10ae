import { expect, it } from 'vitest';
import { withSweep } from '../../tools/false-alarms/counts.ts';

const before = { seeds: [[1, 8]], trials: { a: 8, b: 2 }, alarms: { a: 1 } };
const run = (seed, more) => ({ scenario: 'swarm', seed, violations: [], ...more });
const sweep = (...runs) => ({
  runs,
  checked: { exercised: { a: { trials: 2 }, c: { trials: 1 } } },
});

it('adds the trials of a sweep, and one alarm for each trial and property', () => {
  const twice = run('10', { violations: [{ property: 'a' }, { property: 'a' }] });
  expect(withSweep(before, sweep(twice, run('9', { suspicions: [{ property: 'c' }] })))).toEqual({
    seeds: [
      [1, 8],
      [9, 10],
    ],
    trials: { a: 10, b: 2, c: 1 },
    alarms: { a: 2, c: 1 },
  });
});

it('rejects seeds that are counted already, and other scenarios', () => {
  expect(() => withSweep(before, sweep(run('8'), run('9')))).toThrow('8..9 are counted already');
  expect(() => withSweep(before, sweep(run('9', { scenario: 'steady' })))).toThrow('swarm alone');
});
