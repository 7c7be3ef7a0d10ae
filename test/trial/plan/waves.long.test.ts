import { describe, expect, it } from 'vitest';
import swarm from '../../../scenarios/swarm.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { survivesAll } from '../../../src/trial/scenario/survives.ts';

const plans = Array.from({ length: 80 }, (_, seed) =>
  generatePlan(swarm, String(seed), new SimRandom(String(seed), '')),
);
const faults = plans.flatMap((plan) => plan.faults.map((fault) => ({ ...fault, plan })));

describe('the faults of a swarm', () => {
  it('are of many kinds, and only what the configuration survives', () => {
    expect(new Set(faults.map(({ kind }) => kind)).size).toBeGreaterThan(25);
    expect(plans.filter((plan) => !survivesAll(swarm, plan))).toEqual([]);
  });

  it('fit into chaos, and never give up waiting before it ends', () => {
    for (const { atMs, durationMs, waitMs, plan } of faults) {
      expect(atMs + durationMs).toBeLessThanOrEqual(plan.phases!.chaosMs);
      expect(waitMs).toBeGreaterThan(plan.phases!.chaosMs);
    }
  });

  it('are not armed at the end of chaos, where only plain faults begin', () => {
    const late = faults.filter(({ atMs, plan }) => atMs > 0.9 * plan.phases!.chaosMs);
    expect(late.length).toBeGreaterThan(20);
    expect(late.filter(({ when }) => when !== undefined)).toEqual([]);
  });

  it('wait for a shutdown only together with a restart', () => {
    const waiting = faults.filter(({ when }) => when?.event === 'shutting-down');
    expect(waiting.length).toBeGreaterThan(3);
    for (const { atMs, when, plan } of waiting) {
      expect(when!.nth).toBe(1);
      expect(plan.faults).toContainEqual(expect.objectContaining({ kind: 'restart', atMs }));
    }
  });

  it('still follow one new leader after another', () => {
    const deep = faults.filter(({ when }) => when?.event === 'leader-elected' && when.nth >= 4);
    expect(deep.length).toBeGreaterThan(10);
  });

  it('form no bridge in a cluster of two nodes', () => {
    const small = faults.filter(
      ({ plan: { cluster } }) => cluster!.brokers <= 2 && cluster!.controllers === 'combined',
    );
    expect(small.length).toBeGreaterThan(0);
    expect(small.filter(({ kind }) => ['bridge', 'majority-ring'].includes(kind))).toEqual([]);
  });
});
