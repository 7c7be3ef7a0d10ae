import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { plans } from '../src/fast-check.ts';
import { scenario, trial } from '../src/index.ts';
import type { Plan } from '../src/trial/scenario/plan.ts';
import { runDetails } from './run-details.ts';

const short = scenario({
  name: 'short',
  description: 'Leaders are cut off and frozen, and nothing is lost.',
  phases: { warmUpMs: 1_000, chaosMs: 30_000, calmMs: 0 },
  faults: { random: { everyMs: 2_000, kinds: ['isolate', 'pause', 'crash'] } },
});

describe('plans as an arbitrary', () => {
  it('are shrunk to what matters of them, and can still be run', async () => {
    const isLong = ({ kind, durationMs }: Plan['faults'][number]): boolean =>
      kind === 'isolate' && durationMs >= 1_000;
    const isCutOff = ({ cluster, faults }: Plan): boolean =>
      cluster!.brokers > 1 && faults.some(isLong);
    const found = await runDetails(
      fc.property(plans(short), (plan) => !isCutOff(plan)),
      { seed: 1 },
    );
    const [smallest] = found.counterexample as [Plan];
    expect(smallest).toMatchObject({ cluster: { brokers: 2 }, workload: { consumers: 0 } });
    expect(smallest.faults).toMatchObject([{ kind: 'isolate', atMs: 0 }]);
    expect(smallest.faults[0]!.durationMs).toBeLessThan(2_000);
    const { result } = await trial(short, { seed: smallest.seed, plan: smallest });
    expect(result).toMatchObject({ verdict: 'pass', faults: [{ tookEffect: true }] });
  });
});
