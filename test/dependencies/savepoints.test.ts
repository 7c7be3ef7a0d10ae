import { expect, it } from 'vitest';
import { Savepoints } from '../../src/dependencies/sql/savepoints.ts';

/** The numbers of the inserts that were undone. A statement that ends with `!` has failed. */
function undoneIn(script) {
  const [savepoints, own] = [new Savepoints(), []];
  for (const one of script.split(', ')) {
    const error = one.endsWith('!') ? 'failed' : null;
    own.push({ step: 'statement', text: one.replace('!', ''), error, transaction: 1, atUs: 1 });
    savepoints.onEvent(own);
  }
  const undone = own.filter((one) => savepoints.undoneUs(one) !== undefined);
  return undone.flatMap(({ text }) => /^insert (.)/.exec(text)?.[1] ?? []).join('');
}

it.each([
  ['insert 1, savepoint a, insert 2, rollback to a, insert 3', '2'],
  ['SAVEPOINT "A", insert 1, ROLLBACK WORK TO SAVEPOINT "A";', '1'],
  ['savepoint a, insert 1, savepoint b, insert 2, release b, rollback to a', '12'],
  ['savepoint a, insert 1, savepoint a, insert 2, rollback to a', '2'],
  ['savepoint a, insert 1, savepoint a, release savepoint a, rollback to a', '1'],
  ['savepoint a, insert 1, rollback to a, insert 2, rollback to a, insert 3', '12'],
  ['savepoint a, insert 1, release a', ''],
  ['savepoint a, insert 1, release a; savepoint a, rollback to a', ''],
  ['savepoint a, insert 1, rollback to a!', ''],
])('finds the undone inserts of: %s', (script, undone) => {
  expect(undoneIn(script)).toBe(undone);
});
