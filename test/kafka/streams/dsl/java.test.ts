import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { cases, runCase } from './cases.ts';

/** Written by tools/streams/record.sh. */
const lines = readFileSync(
  new URL('../../../fixtures/kafka-streams-4.3.1.txt', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => line.split(' '))
  .map(([set, name, ...records]) => ({ set: set!, name: name!, records }));
const results = lines.filter(({ name }) => name !== 'input');

const isMatch = (record: string) => !/null\+|\+null/.test(record);

/**
 * These records are unmatched when their window closes, and a match arrives after the grace period.
 * Java looks for closed windows less often, so it emits only the match.
 */
const onlyOurs: Record<string, string[]> = {
  'late stream-stream-outer': ['k2,null+21,21', 'k0,132+null,135'],
};

it('has results from Java for every case', () => {
  expect(new Set(results.map(({ name }) => name))).toEqual(new Set(Object.keys(cases)));
});

describe.each(results)('$name on $set input', ({ set, name, records }) => {
  const inputs = lines.find((line) => line.set === set && line.name === 'input')!.records;

  it('emits what Java emits', () => {
    const { output } = runCase(name, inputs);
    if (/^stream-stream-(left|outer)/.test(name)) {
      // Java emits unmatched records at other moments.
      expect(output.filter(isMatch)).toEqual(records.filter(isMatch));
      expect(output.sort()).toEqual([...records, ...(onlyOurs[`${set} ${name}`] ?? [])].sort());
    } else expect(output).toEqual(records);
  });

  it('is unaffected by a restart after every record', () => {
    const [steady, restarted] = [runCase(name, inputs), runCase(name, inputs, true)];
    expect(restarted.output).toEqual(steady.output);
    expect(restarted.dropped).toEqual(steady.dropped);
    expect(restarted.stores).toEqual(steady.stores);
  });

  if (!/^(tumbling|hopping|session|stream-stream)/.test(name)) return;
  it('keeps nothing of expired windows', () => {
    const ids = [...runCase(name, inputs).stores.values()].flatMap((store) => [...store.keys()]);
    expect(ids.filter((id) => !/(time|"end")$/.test(id))).toEqual([]);
  });
});
