import { describe, expect, it } from 'vitest';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const short = scenario({
  name: 'futures',
  description: 'A leader is cut off until the end of chaos.',
  workload: { producers: 1, consumers: 1, recordsPerSecond: 20 },
  phases: { warmUpMs: 1_000, chaosMs: 4_000, calmMs: 0 },
  faults: { script: [{ kind: 'isolate', target: 'b1', atMs: 500, durationMs: 3_000 }] },
});

const digestsOf = async (future: { fromUs: number; seed: string } | null) => {
  const { digests, result } = await runTrial(short, '1', { recordDigests: true, future });
  return { digests: digests!, result };
};

describe('another future of a trial', () => {
  it('is the same up to its moment, then another for each seed, and the same again', async () => {
    const told = await digestsOf(null);
    const one = await digestsOf({ fromUs: 3_000_000, seed: 'one' });
    const other = await digestsOf({ fromUs: 3_000_000, seed: 'other' });
    const again = await digestsOf({ fromUs: 3_000_000, seed: 'one' });
    const parted = told.digests.firstDifference(one.digests)!;
    expect(parted).toBeGreaterThan(told.digests.events / 10);
    expect(one.digests.firstDifference(other.digests)).toBeGreaterThanOrEqual(parted);
    expect(one.result.digest).toBe(again.result.digest);
    expect(one.result.digest).not.toBe(other.result.digest);
  });
});
