import { expect, it } from 'vitest';
import { EpochCache } from '../../../src/kafka/log/epoch-cache.ts';

const both = '2@10 4@20';

it.each<[string, (cache: EpochCache) => unknown, string]>([
  ['an epoch that is none', (cache) => cache.assign(-1, 30), both],
  ['the latest epoch again', (cache) => cache.assign(4, 20), both],
  ['the latest epoch, later', (cache) => cache.assign(4, 21), both],
  ['the latest epoch, earlier', (cache) => cache.assign(4, 19), '2@10 4@19'],
  ['an older epoch, later', (cache) => cache.assign(2, 30), '2@30'],
  ['a newer epoch at the same start', (cache) => cache.assign(5, 20), '2@10 5@20'],
  ['an end behind the last start', (cache) => cache.truncateEnd(21), both],
  ['an end at the last start', (cache) => cache.truncateEnd(20), '2@10'],
  ['a start below the first', (cache) => cache.truncateStart(9), both],
  ['a start at the first', (cache) => cache.truncateStart(10), both],
  ['a start inside the first', (cache) => cache.truncateStart(11), '2@11 4@20'],
  ['a start at the second', (cache) => cache.truncateStart(20), '4@20'],
  ['a row that is too long', (cache) => cache.load([[5, 30, 1]]), both],
  [
    'rows of one epoch',
    (cache) =>
      cache.load([
        [5, 30],
        [5, 31],
      ]),
    both,
  ],
  [
    'rows of one offset',
    (cache) =>
      cache.load([
        [5, 30],
        [6, 30],
      ]),
    both,
  ],
])('an epoch cache takes in %s, and has a new version only if it changed', (_, act, expected) => {
  const cache = new EpochCache();
  cache.assign(2, 10);
  cache.assign(4, 20);
  const { version } = cache;
  expect(act(cache)).not.toBe(true);
  expect(
    cache
      .toRows()
      .map((row) => row.join('@'))
      .join(' '),
  ).toBe(expected);
  expect(cache.version > version).toBe(expected !== both);
});
