import { expect, it } from 'vitest';
import { differencesOf } from '../../src/kafka-services/handled/differences.ts';
import { addAttempts } from '../../src/kafka-services/handled/inputs.ts';

/** One letter for each input: wrote, skipped, crashed before the write, failed, or was repeated. */
const inputs = (letters) =>
  [...letters].map((letter, number) => ({
    letter,
    receipts: letter === 'r' ? [{}, {}] : [{}],
    handlings: [],
    number: String(number),
    attempts: 'wf'.includes(letter)
      ? [{ to: 'table', outcome: letter === 'w' ? 'kept' : 'rejected', origin: {} }]
      : [],
  }));

it.each([
  ['wsww', 'wwww', 0],
  ['wcww', 'wwww', 1],
  ['wcsw', 'wwww', 0],
  ['ccsw', 'wwww', 2],
  ['rrsw', 'wwww', 0],
  ['rrww', 'wwww', 2],
  ['wfsw', 'wwww', 1],
  ['wfww', 'wwsw', 0],
  ['ffww', 'wwsw', 2],
])('leaves of %s, against %s without faults, %i inputs unexcused', (trial, control, count) => {
  const interruptionOf = ({ letter }) => ('cfr'.includes(letter) ? 'error' : null);
  const found = differencesOf(inputs(trial), inputs(control), interruptionOf);
  expect(found.filter(({ excuse }) => excuse === null)).toHaveLength(count);
});

it.each([
  ['wcs', 'wsw', ['no-counterpart', 'no-counterpart']],
  ['www', 'wsw', []],
  ['wcw', 'www', [undefined]],
])('finds in %s, which a service wrote, against %s: %j', (trial, control, excuses) => {
  const unnumbered = (letters) => inputs(letters).map((one) => ({ ...one, number: undefined }));
  const interruptionOf = ({ letter }) => (letter === 'c' ? 'error' : null);
  const found = differencesOf(unnumbered(trial), unnumbered(control), interruptionOf);
  expect(found.map(({ excuse }) => excuse?.name)).toEqual(excuses);
});

it.each([
  ['an equal write that some inputs skip', 'wwwsw', () => 'refresh', 0],
  ['a write that differs between inputs', 'wwwsw', (number) => number, 2],
  ['an equal write that no input skips', 'wwwww', () => 'refresh', 2],
])('after two errors, and with %s, leaves inputs unexcused', (_, control, textOf, count) => {
  const timed = (letters) =>
    inputs(letters).map((one, atUs) => ({
      ...one,
      receipts: [{ atUs }],
      attempts: one.attempts.map((row) => ({ ...row, text: textOf(one.number), origin: { atUs } })),
    }));
  const trial = timed(control.includes('s') ? 'wccww' : 'wccsw');
  const interruptionOf = ({ letter }) => (letter === 'c' ? 'error' : null);
  const found = differencesOf(trial, timed(control), interruptionOf);
  expect(found.filter(({ excuse }) => excuse === null)).toHaveLength(count);
});

it.each([
  ['while the process had the input', {}, 'x', 'unmatched-write'],
  ['before the input', { atUs: 5 }, 'x', undefined],
  ['after the commit', { atUs: 25 }, 'x', undefined],
  ['by another process', { machine: 'b' }, 'x', undefined],
  ['at a known line', { site: {} }, 'x', undefined],
  ['beside writes that name their inputs', {}, 'order1', undefined],
])('checks a write without an input that was made %s', (_, change, text, excuse) => {
  const all = { a: { service: 's' }, b: { service: 's' } };
  const trial = inputs('cw').map((one, at) => ({
    ...one,
    service: 's',
    text: `order${at}`,
    receipts: [{ machine: 'a', atUs: 10 }],
    release: { origin: { atUs: 20 } },
  }));
  const write = { to: 'table', outcome: 'kept', text: 'x' };
  addAttempts({ processes: { of: ({ machine }) => all[machine] } }, trial, [
    { ...write, origin: { machine: 'a', atUs: 15, ...change } },
    { ...write, text, origin: { machine: 'a', atUs: 30 } },
  ]);
  const found = differencesOf(trial, inputs('ww'), () => 'error');
  expect(found.map((one) => one.excuse?.name)).toEqual([excuse]);
});
