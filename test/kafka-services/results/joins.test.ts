import { describe, expect, it } from 'vitest';
import { atLeastOnce, verdict } from './records.ts';

const value = (a, b) => `${a?.value ?? '-'}${b?.value ?? '-'}`;
const left = (value, more = {}) => ({ value, ...more });
const right = (value, more = {}) => ({ value, side: 1, ...more });

describe('stream and table', () => {
  const declared = { left: { stream: 'l' }, right: { table: 'r' }, value };
  const inputs = [
    right(0),
    right(1, { doneUs: 2 }),
    right(2),
    left('a', { doneUs: 4, redeliveries: 1 }),
    left('b', { doneUs: 4 }),
    right(3),
  ];

  it.each([
    [{}, 'a2 b2', 'exact'],
    [{}, 'a1 b2', 'table-update-race'],
    [{}, 'a0 b2', 'wrong-value'],
    [{}, 'a2 b3', 'wrong-value'],
    [{}, 'a2 b1', 'wrong-value'],
    [{}, 'a2', 'missing'],
    [{}, 'a1 a2 b2', 'repeated'],
    [atLeastOnce, 'a2 a2 b2', 'duplicate-at-least-once'],
    [atLeastOnce, 'a2 b2 b2', 'duplicate-at-least-once'],
    [atLeastOnce, 'a2 b2 b3', 'unexpected'],
    [atLeastOnce, 'a2 b1', 'table-update-race'],
  ])('%j with %s: %s', (more, outputs, expected) => {
    expect(verdict({ ...declared, ...more }, inputs, outputs.split(' '))).toBe(expected);
  });

  it('excuses an older version only if the newer one was not yet used when the record was written', () => {
    const of = (doneUs) =>
      verdict(
        { ...declared, ...atLeastOnce, type: 'left' },
        [right(1), left('a', { doneUs }), left('b')],
        ['a1', 'b-'],
      );
    expect([of(1), of(9)]).toEqual(['wrong-value', 'table-update-race']);
  });
});

describe('two streams', () => {
  const declared = {
    left: { stream: 'l' },
    right: { stream: 'r' },
    window: { withinMs: 10, graceMs: 5 },
    value,
  };
  const timed = [
    left('a'),
    right(1, { time: 10 }),
    right(2, { time: 11 }),
    left('b', { time: 30 }),
    left('c', { time: 46 }),
  ];
  const prompt = timed.map((one, doneUs) => ({ ...one, doneUs }));

  it.each([
    ['inner', 'a1', 'exact'],
    ['inner', 'a1 a2', 'unexpected'],
    ['inner', 'a1 a1', 'repeated'],
    ['left', 'a1 b-', 'exact'],
    ['left', 'a1', 'missing'],
    ['left', 'a- a1 b-', 'unexpected'],
    ['left', 'a1 b- c-', 'unexpected'],
    ['outer', 'a1 -2 b-', 'exact'],
    ['outer', 'a1 b-', 'missing'],
  ])('%s with %s: %s', (type, outputs, expected) => {
    expect(verdict({ ...declared, type }, prompt, outputs.split(' '))).toBe(expected);
  });

  it('excuses a missing pair only if one side can have run ahead', () => {
    const of = (inputs, ...outputs) => verdict({ ...declared, type: 'left' }, inputs, outputs);
    expect([of(timed, 'a-', 'b-'), of(prompt, 'a-', 'b-'), of(timed, 'b-')]).toEqual([
      'possibly-late',
      'wrong-value',
      'missing',
    ]);
  });
});

it.each([
  ['inner', 2, ['a1', 'a2'], 'exact'],
  ['inner', 2, ['a2', 'a1'], 'wrong-value'],
  ['inner', null, ['a1', { value: null }], 'exact'],
  ['inner', null, ['a1'], 'unexpected'],
  ['left', null, ['a-'], 'exact'],
  ['outer', null, [], 'missing'],
])('two tables, %s, updated to %s, with %j: %s', (type, last, outputs, expected) => {
  const declared = { left: { table: 'l' }, right: { table: 'r' }, type, value };
  expect(verdict(declared, [left('a'), right(1), right(last)], outputs)).toBe(expected);
});
