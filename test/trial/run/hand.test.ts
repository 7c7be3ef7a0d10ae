import { describe, expect, it } from 'vitest';
import type { Move } from '../../../src/harness/run/options.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import type { Fault } from '../../../src/trial/faults/registry.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const played = scenario({
  name: 'played',
  description: 'Somebody injects faults by hand.',
  workload: { producers: 1, consumers: 1, recordsPerSecond: 20 },
  phases: { warmUpMs: 1_000, chaosMs: 60_000, calmMs: 0 },
});

const crash: Fault = { kind: 'crash', target: 'b1', atMs: 0, durationMs: 400, needs: 'nothing' };

/** Makes these moves, and remembers what it was told. */
function handOf(moves: readonly Move[]) {
  const left = [...moves];
  const problems: (string | null)[] = [];
  const next = async (problem: string | null): Promise<Move | null> => {
    problems.push(problem);
    return left.shift() ?? null;
  };
  return { next, problems };
}

describe('a trial played by hand', () => {
  it('is a plan that gives the same trial again', async () => {
    const hand = handOf([
      { atMs: 100, inject: null },
      { atMs: 300, inject: crash },
      { atMs: 350, inject: null },
      { atMs: 900, inject: { ...crash, target: 'controller' } },
      { atMs: 2_000, inject: null },
    ]);
    const { result, plan } = await runTrial(played, '1', { hand });
    expect(result.faults.map(({ affected, tookEffect }) => [affected.length, tookEffect])).toEqual([
      [1, true],
      [1, true],
    ]);
    expect(plan.faults.map(({ atMs, byHand }) => [atMs, byHand])).toEqual([
      [300, true],
      [900, true],
    ]);
    const again = await runTrial(played, '1', { plan: JSON.parse(JSON.stringify(plan)) });
    expect(again.result.digest).toBe(result.digest);
  });

  it('says why a fault cannot be injected', async () => {
    const hand = handOf([{ atMs: 10, inject: { ...crash, target: 'b9' } }]);
    const { plan } = await runTrial(played, '1', { hand });
    expect(hand.problems[1]).toContain('b9');
    expect(plan.faults).toEqual([]);
  });
});
