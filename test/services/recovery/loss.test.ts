import { expect, it } from 'vitest';
import { isLost, mayHide, seemsLost } from '../../../src/services/recovery/loss.ts';

const s = 1_000_000;
const [yes, no] = [() => true, () => false];
/** Committed at 10 s by a process that crashed at 11 s. */
const crashed = {
  releasedUs: 10 * s,
  overtakenByUs: -1,
  heldUntilUs: 11 * s,
  hasCopy: no,
  mayBeHidden: no,
  mayComeAgain: no,
};
const held = { ...crashed, heldUntilUs: Infinity };
const overtaken = { ...held, overtakenByUs: 15 * s };

it.each([
  ['its process has ended', crashed, 16, { seems: true, lost: true }],
  ['its last packets may be under way', crashed, 15, {}],
  ['its process still runs', held, 900, {}],
  [
    'only a SELECT may hide it',
    { ...crashed, mayBeHidden: (reads) => reads },
    900,
    { seems: true },
  ],
  ['a store has its id', { ...crashed, hasCopy: yes }, 900, {}],
  ['a write may hide it', { ...crashed, mayBeHidden: yes }, 900, {}],
  ['it may be read again', { ...crashed, mayComeAgain: yes }, 900, { seems: true }],
  ['a much later input has its output', overtaken, 16, { seems: true }],
  ['only the next input has its output', { ...held, overtakenByUs: 11 * s }, 16, {}],
  ['it is overtaken, and a write may hide it', { ...overtaken, mayBeHidden: yes }, 16, {}],
  ['it is overtaken, and waits in a store', { ...overtaken, hasCopy: yes }, 16, {}],
])('rates a committed record without an output if %s', (_, record, nowS, expected) => {
  const [seems, lost] = [seemsLost, isLost].map((rule) => rule(record, nowS * s));
  expect({ seems, lost }).toEqual({
    seems: false,
    lost: false,
    ...expected,
  });
});

it.each([
  ['a write without any id', { mayBeStored: true, ids: [] }, true],
  ['a batch under the id of another waiting input', { mayBeStored: true, ids: ['o1', 'o8'] }, true],
  ['the write of a finished input', { mayBeStored: true, ids: ['o1'] }, false],
  ['a read or a rejected write', { mayBeStored: false, ids: [] }, false],
])('decides whether %s may hide a record', (_, sending, expected) => {
  expect(mayHide(sending, (id) => id === 'o1')).toBe(expected);
});
