import { expect, it } from 'vitest';
import { resolveCommit } from '../../bench/against/compare.ts';
import { inPairs } from '../../bench/against/pairs.ts';

it('alternates the sides, and takes the median of the ratios of the pairs', async () => {
  const order = [];
  const seconds = [
    [2, 9, 40, 1, 10],
    [1, 3, 10, 2, 2],
  ];
  const rows = await inPairs(5, 's', async (side, pair) => {
    order.push(side);
    return seconds[side][pair];
  });
  expect(order.join('')).toBe('0110011001');
  expect(rows.map(({ value }) => value)).toEqual([9, 2, 3]);
  expect(rows[2].unit).toBe('× (0.50 to 5.00)');
});

it.each(['no-such-commit', '--all', ''])('does not take "%s" for a commit', (name) => {
  expect(resolveCommit(name)).toBeNull();
});
