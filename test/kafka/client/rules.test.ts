import { expect, it } from 'vitest';
import { clientRules } from '../../../src/kafka/client/rules.ts';

it.each([
  ['refused', 'not-written'],
  ['connect-timeout', 'not-written'],
  ['timeout', 'unknown'],
  ['disconnected', 'unknown'],
  ['malformed', 'unknown'],
] as const)('an attempt that ends as %s is %s', (failure, outcome) => {
  expect(clientRules.outcomeWithoutAnswer(failure)).toBe(outcome);
});
