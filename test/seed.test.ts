import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { runDetails } from './run-details.ts';
import { testSeed } from './seed.ts';

test('a fast-check call without a seed of its own uses the seed of the test run', async () => {
  const details = await runDetails(fc.property(fc.nat(), () => true));
  expect(details.seed).toBe(testSeed);
});
