import { expect, it } from 'vitest';
import { givenProblems, problemsOf } from '../../src/report/outcome.ts';
import { end } from './records.ts';

it("keeps a stopped trial's violation when an interrupted sweep is stored and opened", () => {
  const found = { kind: 'interrupted', message: 'a trial was stopped after it had found a loss' };
  const interrupted = { ...end, cut: 'interrupted', problems: [found] };
  const stored = problemsOf(interrupted);
  expect(stored).toHaveLength(2);
  expect(problemsOf({ ...interrupted, problems: givenProblems(stored) })).toEqual(stored);
});
