import { describe, expect, it } from 'vitest';
import { Channel } from '../../src/harness/check/channel.ts';
import { CheckRunner } from '../../src/harness/check/runner.ts';
import { hunt, property, trial } from '../../src/index.ts';
import { outcomeOf } from '../../src/sweep/explain/explain-failure.ts';
import { scenario } from '../../src/sweep/systems.ts';
import { runRequest } from '../../src/sweep/trial/run-request.ts';

const own = property({ name: 'own', sentence: 'it is violated', say: () => 'violated' });
const broken = (): never => {
  throw new TypeError('a bug in the check');
};
const base = {
  name: 'failed-check',
  description: 'A custom check throws.',
  workload: { producers: 1, consumers: 1, recordsPerSecond: 20 },
  phases: { warmUpMs: 1_000, chaosMs: 500, calmMs: 0 },
};

describe('a check that throws', () => {
  it('is disabled, and the checks before and after it see every event', () => {
    const events = new Channel<{ tick: number }>();
    const checks = new CheckRunner(events);
    const seen: string[] = [];
    for (const name of ['a', 'b', 'c']) {
      const see = (what: unknown): void => {
        seen.push(`${name}${what}`);
        if (name === 'b') broken();
      };
      checks.add({
        name,
        properties: [{ name: `of-${name}` }],
        on: { tick: see },
        finish: () => see('.'),
      });
    }
    for (const tick of [1, 2]) events.emit('tick', tick);
    checks.finish();
    expect(seen.join(' ')).toBe('a1 b1 c1 a2 c2 a. c.');
    expect(checks.failedChecks).toEqual([
      { check: 'b', properties: ['of-b'], error: 'TypeError: a bug in the check' },
    ]);
  });

  it('makes the trial inconclusive, and does not change the run', async () => {
    const checks = { properties: [own], invariants: [() => ({ onResponse: { Produce: broken } })] };
    const { result, thrown } = await trial({ ...base, checks });
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      reason:
        'the check checks.invariants.0 threw, so own could not be checked: TypeError: a bug in the check',
      digest: (await trial(base)).result.digest,
    });
    expect(thrown!.stack).toContain('failed-checks.test.ts');
  });

  it('is no clean hunt, and no proof that a changed plan holds', async () => {
    const given = scenario({ ...base, checks: { properties: [own], checkers: [broken] } });
    await expect(hunt(given, { trials: 1 })).rejects.toThrow('a bug in the check');
    const { plan } = await trial(base);
    const varied = (one) =>
      outcomeOf({ count: 1, run: runRequest }, { scenario: one, seed: '1', plan, property: 'own' });
    expect([await varied(given), await varied(scenario(base))]).toEqual(['impossible', 'holds']);
  });

  it('hides no violation of another check, whose subject is a typed field', async () => {
    const violates = ({ endUs: atUs }, report) => {
      const about = { partition: 'orders-0', offset: 7, group: 3 };
      report(own, { about, atUs, partition: null, evidence: [{ is: 'text', text: 'proof' }] });
    };
    const { result } = await trial({
      ...base,
      checks: { properties: [own], checkers: [broken, violates] },
    });
    expect(result).toMatchObject({
      verdict: 'fail',
      failedChecks: [{ check: 'checks.checkers.0' }],
    });
    expect(result.violations.map(({ subject }) => subject)).toEqual([
      { partition: 'orders-0', offset: 7 },
    ]);
  });
});
