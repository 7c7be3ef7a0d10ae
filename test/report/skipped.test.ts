import { expect, it } from 'vitest';
import { exercisedRows } from '../../src/report/anomalies.ts';
import { CheckedSum } from '../../src/report/checked.ts';

it('sums the skipped cases of trials by excuse, and shows them', () => {
  const trial = (skipped) => ({
    scenario: 'a',
    seed: '1',
    exercised: { duplicate: { times: 1, guaranteed: 1, skipped } },
  });
  const sum = new CheckedSum().addTrial(trial({ b: 1 })).addTrial(trial({ a: 2, b: 3 }));
  expect(exercisedRows(sum.addTrial(trial()).total)[0].at(-1)).toBe('a: 2, b: 4');
});
