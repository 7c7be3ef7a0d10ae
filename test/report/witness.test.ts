import { expect, it } from 'vitest';
import { exercisedRows } from '../../src/report/anomalies.ts';
import { CheckedSum } from '../../src/report/checked.ts';
import { witnessOf } from '../../src/trial/checks/witness.ts';

it('tells the properties that clients see from internal ones and those of services', () => {
  const names = ['lost-write', 'processed-once', 'log-matching', 'flow-at-least-once', 'custom'];
  expect(names.map(witnessOf)).toEqual(['clients', 'clients', 'internal', null, null]);
});

it('sums the skipped cases of trials by excuse, and shows them', () => {
  const trial = (skipped) => ({
    scenario: 'a',
    seed: '1',
    exercised: { duplicate: { times: 1, guaranteed: 1, skipped } },
  });
  const sum = new CheckedSum().addTrial(trial({ b: 1 })).addTrial(trial({ a: 2, b: 3 }));
  expect(exercisedRows(sum.addTrial(trial()).total)[0].at(-1)).toBe('a: 2, b: 4');
});
