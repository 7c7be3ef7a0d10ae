import { expect, it } from 'vitest';
import { acceptLine, entryOf, isAccepted } from '../../src/harness/run/accepted-gaps.ts';
import { acceptLines } from '../../src/report/checked-note.ts';

const ofConsumer = { name: 'outside-flows', subject: 'audit' };
const ofWrite = { name: 'unread-write', subject: 'key a:*', entry: 'write-unexplained:key a:*' };

it.each([
  [ofConsumer, 'outside-flows:audit', true],
  [ofConsumer, 'outside-flows', true],
  [ofConsumer, 'outside-flows:aud', false],
  [ofConsumer, 'writer-unknown:audit', false],
  [ofWrite, 'write-unexplained:key a:*', true],
  [ofWrite, 'unread-write', true],
  [ofWrite, 'write-unexplained:key b:*', false],
  [{ name: 'loss-not-checked' }, 'loss-not-checked:audit', false],
])('decides whether the gap %j is accepted by %s', (gap, entry, expected) => {
  expect(isAccepted(gap, [entry])).toBe(expected);
});

it('prints entries as source text, whatever their subjects contain', () => {
  const entries = ["it's", 'a\\b', 'a"b', 'a\nb'].map((subject) => entryOf({ name: 'x', subject }));
  expect(new Function(`return { ${acceptLine(entries)} }`)().acceptGaps).toEqual(entries);
});

it('prints one line for all seeds if several have gaps', () => {
  const runs = (...lists) => lists.map((acceptGaps) => ({ scenario: 'shop', acceptGaps }));
  expect(acceptLines(runs(['a', 'b'], undefined, ['a', 'c']))).toBe(
    "To accept the gaps of all seeds, give shop acceptGaps: ['a', 'b', 'c']\n",
  );
  expect(acceptLines(runs(['a'], undefined))).toBe('');
});
