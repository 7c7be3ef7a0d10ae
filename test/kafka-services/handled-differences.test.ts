import { expect, it } from 'vitest';
import { differencesOf } from '../../src/kafka-services/handled/differences.ts';

/** One letter for each input: wrote, skipped, crashed before the write, or failed to write. */
const inputs = (letters) =>
  [...letters].map((letter, number) => ({
    letter,
    number: String(number),
    attempts: 'wf'.includes(letter) ? [{ to: 'table', isDone: letter === 'w', origin: {} }] : [],
  }));

it.each([
  ['wsww', 'wwww', 0],
  ['wcww', 'wwww', 1],
  ['wcsw', 'wwww', 0],
  ['ccsw', 'wwww', 2],
  ['wfsw', 'wwww', 1],
  ['wfww', 'wwsw', 0],
  ['ffww', 'wwsw', 2],
])('leaves of %s, against %s without faults, %i inputs unexcused', (trial, control, count) => {
  const interruptionOf = ({ letter }) => ('cf'.includes(letter) ? 'error' : null);
  const found = differencesOf(inputs(trial), inputs(control), interruptionOf);
  expect(found.filter(({ excuse }) => excuse === null)).toHaveLength(count);
});
