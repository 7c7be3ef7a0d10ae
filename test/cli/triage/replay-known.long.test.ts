import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { UsageError } from '../../../src/sweep/exit.ts';
import { examine } from '../../../src/sweep/shrink/examine.ts';
import { outcomeOf } from '../../../src/sweep/triage/replay-known.ts';
import type { Seen } from '../../../src/sweep/triage/store.ts';
import { Workers } from '../../../src/sweep/workers/workers.ts';
import { parsePlan } from '../../../src/trial/scenario/plan.ts';
import { signatureOf } from '../../../src/trial/search/shrink/signature.ts';
import { failed } from '../../report/records.ts';

/** A plan that was kept: one of its faults took effect, and it came through three rare branches. */
const seen = {
  ...signatureOf(failed.violations[0]!),
  effective: 1,
  atRisk: true,
  marks: ['diverged-once', 'fetch-fenced', 'join-refused'],
} as unknown as Seen;

/** It runs again, and nothing breaks. */
const whole = { ...failed, verdict: 'pass', violations: [] } as const;
const again = { record: whole, atRisk: ['lost-write'], marks: seen.marks };

describe('a known failure whose plan runs again', () => {
  it('still fails where the same property breaks in the same way', () => {
    expect(outcomeOf({ ...again, record: failed }, seen)).toBe('still fails');
  });

  it('is fixed where all that led to it happened, or most of it', () => {
    expect(outcomeOf(again, seen)).toBe('fixed');
    expect(outcomeOf({ ...again, marks: ['diverged-once', 'join-refused'] }, seen)).toBe('fixed');
  });

  it('is no longer reached where its marks do not occur, its faults do nothing, or nothing is at risk', () => {
    const inVain = whole.faults.map((fault) => ({ ...fault, tookEffect: false }));
    for (const other of [
      { ...again, marks: ['diverged-once', 'replica-set-aside'] },
      { ...again, record: { ...whole, faults: inVain } },
      { ...again, atRisk: [] },
    ])
      expect(outcomeOf(other, seen)).toBe('no longer reached');
  });

  it('is not fixed where another loss has ended chaos', () => {
    const record = { ...whole, chaosEndedAt: 12_000 };
    expect(outcomeOf({ ...again, record }, seen)).toBe('no longer reached');
  });

  it.each([
    ['an open gap', false, ['load-exhausted'], 'no longer reached'],
    ['an accepted gap that the failure lacked', true, [], 'no longer reached'],
    ['an accepted gap that the failure had too', true, ['load-exhausted'], 'fixed'],
  ])('checks a replay with %s', (_, accepted, gaps, outcome) => {
    const record = { ...again.record, gaps: [{ name: 'load-exhausted', accepted }] };
    expect(outcomeOf({ ...again, record }, { ...seen, gaps })).toBe(outcome);
  });
});

it('takes a stored plan whose machine is gone for obsolete, not for a crash', async () => {
  const file = `${import.meta.dirname}/../../regressions/plans/late-news-of-an-election.json`;
  const saved = JSON.parse(readFileSync(file, 'utf8'));
  const faults = [{ kind: 'crash', atMs: 0, durationMs: 1_000, target: 'every gone' }];
  const plan = parsePlan(JSON.stringify({ ...saved, scenario: 'steady', faults }), file);
  const workers = new Workers(1);
  onTestFinished(() => workers.kill());
  const asked = examine(workers, { scenario: 'steady', seed: plan.seed, plan, bug: null });
  await expect(asked).rejects.toThrow('"every gone" matches nothing');
  await expect(asked).rejects.toBeInstanceOf(UsageError);
});
