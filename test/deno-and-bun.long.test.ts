// @slowest
/** The Deno and Bun examples, on the seeds that expose their planted bugs. */
import { expect, it } from 'vitest';
import orders from '../examples/bun-orders/orders.ts';
import respondFirst from '../examples/bun-orders/respond-first.ts';
import journalFirst from '../examples/deno-shipping/journal-first.ts';
import shipping from '../examples/deno-shipping/shipping.ts';
import { trial } from '../src/index.ts';

it.each([
  ['deno-shipping', shipping, journalFirst, '1'],
  ['bun-orders', orders, respondFirst, '1'],
])(
  '%s passes, and fails with its bug at a line of the service',
  async (folder, correct, buggy, seed) => {
    // The name seeds the trial, so both get the same faults.
    const passing = await trial({ ...correct, name: buggy.name }, { seed, complete: true });
    expect(passing.result.verdict).toBe('pass');
    const { result } = await trial(buggy, { seed });
    expect(result.violations.map(({ property }) => property)).toEqual(['flow-at-least-once']);
    expect(JSON.stringify(result.violations)).toContain(`${folder}/src/main.ts`);
  },
);
