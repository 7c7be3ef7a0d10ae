import { expect, it } from 'vitest';
import { isPlainWork } from '../../src/services/faults/engine/baseline.ts';
import { repeatedIn, rounds } from '../../src/services/faults/table.ts';

const insert = { effect: 'sql', operation: 'INSERT a', withinMs: 400, isWork: true };

it.each([
  ['a frequent write', insert, [{ ...insert, operation: 'INSERT b' }], true],
  ['a commit every five seconds', { ...insert, withinMs: 5_000 }, [], false],
  ['a write of the start-up', { effect: 'sql', operation: 'CREATE', withinMs: 0 }, [], false],
  ['a write with a second path', insert, [{ ...insert, place: 'after DELETE a' }], false],
])('knows whether seeds 1 and 3 are sure to reach %s', (_, effect, others, expected) => {
  expect(isPlainWork(effect, [effect, ...others])).toBe(expected);
});

it('finds actions of earlier seeds only in seed 9', () => {
  const seeds = rounds.flatMap((_, at) => (repeatedIn(at).length > 0 ? at + 1 : []));
  expect([seeds, repeatedIn(-1)]).toEqual([[9], []]);
});
