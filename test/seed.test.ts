import fc from 'fast-check';
import { expect, test } from 'vitest';
import { testSeed } from './seed.ts';

test('a fast-check call without a seed of its own uses the seed of the test run', () => {
  const details = fc.check(fc.property(fc.nat(), () => true));
  expect(details.seed).toBe(testSeed);
});
