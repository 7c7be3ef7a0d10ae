import { expect, it } from 'vitest';
import { TimeBudget } from '../../../src/sweep/triage/time-budget.ts';

function after(usedS, budgetS, trialS = 0) {
  const time = new TimeBudget(budgetS * 1000, () => usedS * 1000);
  time.addTrial({ wallMs: trialS * 1000 });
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

it('starts a trial only if it is the first, or is expected to end in time', () => {
  expect(after(19, 30, 10).allowsTrial(false)).toBe(true);
  expect(after(21, 30, 10).allowsTrial(false)).toBe(false);
  expect(new TimeBudget(1, () => 2).allowsTrial(false)).toBe(true);
});

it('kills the workers when the budget ends', async () => {
  const time = new TimeBudget(1, () => 0);
  const workers = {};
  await time.bound(workers, new Promise((kill) => Object.assign(workers, { kill })));
  expect(time.leftMs).toBe(0);
});

it('never ends the trials without a time limit', () => {
  expect(after(1e9, Infinity).allowsTrial(true)).toBe(true);
});
