import { expect, it } from 'vitest';
import { TimeBudget } from '../../../src/sweep/triage/time-budget.ts';

function after(usedS, budgetS) {
  let nowMs = 5;
  const time = new TimeBudget(budgetS * 1000, () => nowMs);
  nowMs += usedS * 1000;
  return time;
}

it.each([
  [30, 15],
  [300, 240],
  [3600, 3240],
])('ends the trials of %d s after %d s, but only to shrink a failure', (budgetS, trialsS) => {
  expect(after(trialsS, budgetS).allowsTrial(true)).toBe(true);
  expect(after(trialsS + 1, budgetS).allowsTrial(true)).toBe(false);
  expect(after(budgetS, budgetS).allowsTrial(false)).toBe(true);
  expect(after(budgetS + 1, budgetS).allowsTrial(false)).toBe(false);
});

it.each([
  [10, Infinity, 60],
  [3000, Infinity, 300],
  [10, 30, 20],
  [31, 30, -1],
])('after %d s of %d s, leaves %d s for shrinking', (usedS, budgetS, leftS) => {
  expect(after(usedS, budgetS).shrinkingMs()).toBe(leftS * 1000);
});

it('never ends the trials without a time limit', () => {
  expect(after(1e9, Infinity).allowsTrial(true)).toBe(true);
});
