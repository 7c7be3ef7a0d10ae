import { describe, expect, it } from 'vitest';
import { allowedLosses } from '../../src/report/pass/short-pass.ts';
import { terminalReporter } from '../../src/report/terminal.ts';
import { builtInWarnings } from '../../src/trial/checks/warnings.ts';
import { end, failed, passed, reproduce } from './records.ts';

const commandFor = ({ scenario }, command) => `ordeal ${command} ${scenario}`;
const ending = (records, more = {}, verbose = false) =>
  terminalReporter({ verbose, reproduce, commandFor }).end({
    ...end,
    failures: [],
    records,
    ...more,
  });

const guaranteed = { times: 3, guaranteed: 3 };
const warning = (rule, kind) => ({
  rule,
  kind: kind === 'allowed' ? kind : 'warning',
  class: kind,
  subject: 'billing',
  detail: '',
  count: 2,
  message: 'it happened',
});
const service = (seed, faults = ['crash-after']) => ({
  ...passed,
  scenario: 'orders',
  seed: String(seed),
  faults: [{ ...failed.faults[0], kind: 'at-each-effect' }],
  processes: [{ machine: 'billing', started: 1, ends: [] }],
  exercised: { 'flow-at-least-once': guaranteed, 'ledger-balances': guaranteed },
  notChecked: ['flow-order'],
  effects: [
    { service: 'billing', operation: 'Produce', faults, applicable: ['crash-after', 'cut'] },
  ],
  warnings: [warning('duplicate-at-least-once', 'allowed')],
});
const tenSeeds = (faults) => Array.from({ length: 10 }, (_, at) => service(at + 1, faults));

describe('the end of a sweep that passed', () => {
  it('says what was checked, what needs attention, and the next command', () => {
    expect(
      ending([service(1)])
        .split('\n')
        .slice(5, 10),
    ).toEqual([
      'checked: completeness of outputs, ledger-balances (2 properties)',
      'needs attention:',
      '  orders met only 1 of the 2 faults that apply to its services',
      'next: ordeal run orders --runs 10',
      'details: add --coverage to list 2 allowed or excused anomalies, the faults and the guarantees that were not checked',
    ]);
  });

  it('does not claim a property that the configuration did not guarantee', () => {
    const exercised = { 'record-order': guaranteed, 'lost-write': { times: 9, guaranteed: 0 } };
    expect(ending([{ ...passed, exercised }])).toContain(
      '\nchecked: per-partition ordering (1 property)\nneeds attention: nothing\n',
    );
    expect(ending([{ ...passed, exercised }, service(1)])).toContain(
      '\nchecked in at least one scenario: per-partition ordering, completeness',
    );
  });

  it('suggests explore if ten seeds left faults untried, and otherwise more seeds', () => {
    expect(ending(tenSeeds(['cut']))).toContain('\nnext: ordeal explore orders\n');
    expect(ending(tenSeeds(['cut', 'crash-after']))).toContain(
      '\nneeds attention: nothing\nnext: ordeal run orders --runs 100\n',
    );
    expect(ending([{ ...passed, regression: { trials: 1, held: 1 } }])).not.toContain('next:');
  });

  it.each([
    ['a gap', { warnings: [warning('outside-flows', 'not-checked')] }, 'outside-flows'],
    ['advice', { warnings: [warning('late-error', 'advice')] }, 'late-error'],
    ['a skipped record', { warnings: [warning('skipped-by-seek', 'allowed')] }, 'skipped-by-seek'],
    ['real time', { realTime: true }, 'ran in real time'],
    ['a stand-in', { standIns: [{ name: 'redis', message: 'differs' }] }, 'stand-in: redis'],
    ['snapshots', { snapshots: true }, 'ran with snapshots'],
    ['a route that is left out', { found: { checked: 1, leftOut: ['GET /'] } }, 'GET /'],
    ['a suspicion', { suspicions: failed.violations }, 'the suspicions of 1 trial'],
  ])('lists %s as needing attention', (_, more, text) => {
    expect(ending([{ ...passed, ...more }])).toMatch(new RegExp(`\nneeds attention:\n  .*${text}`));
  });

  it('has the details only on request, or if a trial did not pass', () => {
    const texts = [
      ending([service(1)], { coverage: { trials: 1, sorts: [] } }),
      ending([service(1)], {}, true),
      ending([service(1), failed]),
    ];
    for (const detail of [
      'error exits',
      'did not meet cut',
      'duplicate-at-least-once',
      'flow-order',
    ]) {
      expect(ending([service(1)])).not.toContain(detail);
      if (detail !== 'flow-order') for (const text of texts) expect(text).toContain(detail);
    }
    expect(texts[0]).toContain('not checked in orders: flow-order');
  });

  it('knows allowed losses only by the names of existing rules', () => {
    for (const rule of allowedLosses) expect(builtInWarnings.get(rule)?.class).toBe('allowed');
  });
});
