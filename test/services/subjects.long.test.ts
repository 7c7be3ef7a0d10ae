/** Properties other than loss follow their record too. */
import { describe, expect, it } from 'vitest';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { mysql } from '../../src/mysql.ts';
import { describeFailure } from '../../src/report/terminal.ts';
import { lacks } from '../dependencies/lock-step/kit.ts';
import { order, paid, run, script } from '../kafka-services/kit.ts';

async function storyOf(variant, { machines, ...more }) {
  const entry = new URL('./subjects.mjs', import.meta.url);
  const billing = { entry, args: [variant], catchUpWithinMs: 15_000 };
  const { result } = await run(null, { machines: { billing, ...machines }, ...more });
  return {
    line: causeOf(result.violations[0].evidence)?.site?.text,
    text: describeFailure(result, ''),
  };
}
const at = (operation, action) => ({
  kind: 'at-effect',
  target: 'billing',
  operation,
  actions: [action],
  hit: 5,
  atMs: 0,
  durationMs: 4_000,
});

it('blames the process that is stuck, and not the one that was killed', async () => {
  const { line, text } = await storyOf('lockFile', script(at('Produce payments', 'crash-after')));
  expect(line).toContain('existsSync');
  expect(text).toMatch(/crashes.*starts/s);
});

it('shows the expiry of an offset, and marks the subscription', async () => {
  const settings = { offsetsRetentionMinutes: 1, offsetsRetentionCheckIntervalMs: 5_000 };
  const { line, text } = await storyOf('plain', {
    cluster: { settings },
    load: [{ topic: 'orders', perSecond: 1, record: order }],
    phases: { chaosMs: 100_000, calmMs: 0 },
    expect: paid(),
    ...script({ kind: 'crash', target: 'billing', atMs: 10_000, durationMs: 85_000 }),
  });
  expect(line).toContain('subscribe');
  expect(text).toMatch(/commits offset.*deletes the expired offset/s);
});

describe.skipIf(lacks(mysql()))('an invariant', () => {
  const init =
    'create table receipts (n int); create table other (n int); create table book as select 0 as n';
  const holds = 'select n = (select count(distinct n) from receipts) from book';
  const machines = { db: mysql({ init, invariants: [{ name: 'numbered', holds }] }) };

  it('shows the wait for a lock, and marks the write that used an old snapshot', async () => {
    const { text } = await storyOf('repeatable read', { machines });
    expect(text).toMatch(/waits for transaction \d+/);
    expect(text).toMatch(/> +\d+ .*insert into receipts/);
  });

  it('shows the error before the damage, and no later fault', async () => {
    const faults = script(at('INSERT receipts', 'retriable-error'), {
      kind: 'pause',
      target: 'billing',
      atMs: 2_500,
      durationMs: 20,
    });
    const { text } = await storyOf('read committed', { machines, ...faults });
    expect(text).toMatch(/retriable-error.*catches/s);
    expect(text).not.toContain('pause');
  });
});
