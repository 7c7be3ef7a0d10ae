import { expect, it } from 'vitest';
import { recordEvidence } from '../../src/checkers.ts';
import { scenario, trial } from '../../src/index.ts';
import { planText } from '../../src/sweep/results/plan-file.ts';
import { parsePlan } from '../../src/trial/scenario/plan.ts';
import { base, billing, paid } from '../kafka-services/kit.ts';

const given = {
  ...base,
  phases: { warmUpMs: 0, chaosMs: 500, calmMs: 0 },
  machines: { billing: { program: billing() } },
  expect: paid(),
};

it.each([
  [undefined, '2026-01-01T00'],
  ['1971-01-01', '1971-01-01T00'],
  ['2090-12-31T12:00:00+02:00', '2090-12-31T10'],
])('startDate %s sets the clocks, and a saved plan repeats that', async (startDate, hour) => {
  const { result, history, plan } = await trial({ ...given, startDate });
  const record = history.records[0]!;
  expect(result.verdict).toBe('pass');
  expect(new Date(record.timestamp).toISOString()).toContain(hour);
  expect(Math.abs(recordEvidence(record).atUs)).toBeLessThan(result.virtualMs * 1000);
  const saved = JSON.parse(planText(plan));
  expect((await trial(given, { plan: saved })).result.digest).toBe(result.digest);
});

it.each(['1970-12-31', '2091-01-01', '2027-02-29', '2027-01-01T10:00:00', 'today'])(
  'rejects startDate %s',
  (startDate) => {
    expect(() => scenario({ ...given, startDate })).toThrow(/startDate: .*1971 to 2090/);
  },
);

it.each([
  { sharedFiles: true, faults: [] },
  {
    faults: [
      {
        kind: 'at-each-effect',
        target: 'billing',
        actions: ['crash-before'],
        effects: [],
        durationMs: 1,
      },
    ],
  },
])('reads %j in a plan of version 3, and saves it in the newest', (fields) => {
  const plan = parsePlan(
    JSON.stringify({ version: 3, scenario: 'a', seed: '1', ...fields }),
    'old',
  );
  expect(JSON.parse(planText(plan))).toMatchObject({ version: 6, ...fields });
});
