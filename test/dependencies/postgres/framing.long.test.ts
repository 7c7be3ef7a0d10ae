/** A statement meets its fault in each framing of the extended protocol. */
import { describe, expect, it } from 'vitest';
import { postgres } from '../../../src/postgres.ts';
import { at, runClient } from '../lock-step/kit.ts';

const db = postgres({ init: 'create table t (n int)' });
const run = (framing, faults, machine = db) =>
  runClient(new URL('./framing.mjs', import.meta.url), framing, machine, faults);

describe.each([
  ['flush', 'INSERT t', 'EZ I'],
  ['first', 'INSERT t', 'EZ I'],
  ['last', 'INSERT t', '12CEZ I'],
  ['named', 'INSERT t', '212EZ I'],
  ['cursor', 'INSERT t', '12EZ I'],
  ['commit', 'COMMIT', '12C12CEZ I'],
])('%s', (framing, operation, responses) => {
  it('gets an error in place of the write', async () => {
    const { facts, history } = await run(framing, at(operation, 'retriable-error'));
    expect(facts).toEqual({ responses, rows: 0 });
    expect(history.observed.of('sql').filter((one) => one.isInjected)).toMatchObject([
      { text: expect.stringMatching(/^(insert|commit)/) },
    ]);
  });

  it('loses the response after the commit', async () => {
    const { facts, warnings } = await run(framing, at(operation, 'lost-response'));
    expect(facts).toEqual({ responses: expect.not.stringContaining('Z'), rows: 1 });
    expect(warnings.map(({ rule }) => rule)).toEqual(['loss-not-checked']);
  });
});
