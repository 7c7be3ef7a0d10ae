import { expect, it } from 'vitest';
import { backoffDelayUs } from '../../../src/kafka/client/backoff.ts';

it.each([
  [0, [80, 160, 320, 400, 400]],
  [0.5, [100, 200, 400, 500, 500]],
  [0.75, [110, 220, 440, 550, 550]],
])(
  'a backoff doubles up to its bound, and is spread by the random number %d',
  (number, delaysUs) => {
    const random = { next: () => number, int: () => 0 };
    const delayUs = (attempt: number) =>
      backoffDelayUs({ initialUs: 100, maxUs: 500 }, attempt, random);
    expect([1, 2, 3, 4, 5000].map(delayUs)).toEqual(delaysUs);
  },
);
