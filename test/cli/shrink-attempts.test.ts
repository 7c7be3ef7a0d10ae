import { expect, it } from 'vitest';
import { WorkerAttempts } from '../../src/sweep/shrink/attempts.ts';
import type { Workers } from '../../src/sweep/workers/workers.ts';
import type { Plan } from '../../src/trial/scenario/plan.ts';

/** None of the plans breaks anything. */
async function runsWithin(wallMs: number): Promise<number> {
  const workers = {
    count: 2,
    run: async () => ({ record: { violations: [] } }),
  } as unknown as Workers;
  const about = {
    scenario: '',
    seed: '1',
    candidate: { signature: {}, survives: true },
    options: {},
  } as never;
  const limits = { runs: 100, wallMs, interrupted: new AbortController().signal };
  const attempts = new WorkerAttempts(workers, about, limits, () => {});
  const plans = Array.from(
    { length: 10 },
    (_, atMs) => ({ faults: [{ atMs }] }) as unknown as Plan,
  );
  expect(await attempts.first(plans)).toBe(null);
  return attempts.runs;
}

it('counts the plans that were tried, and not those for which no time was left', async () => {
  expect(await runsWithin(Infinity)).toBe(10);
  expect(await runsWithin(-1)).toBe(0);
});
