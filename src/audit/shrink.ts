/**
 * Shrinks the plan that broke a guarantee. The audited configuration stays as it is. A plan has
 * only the faults of its situation, so few candidates suffice. `ordeal shrink` can take it further.
 */
import type { Plan } from '../trial/scenario/plan.ts';
import { findingOf, type Guarantee } from './guarantees.ts';
import type { AuditJob, Runner } from './runner.ts';
import { tookEffect } from './trials.ts';

/** Each has the first fault, which the cell is about. The last fault is the group's handover. */
function smallerPlans(plan: Plan): Plan[] {
  const { faults } = plan;
  const phases = { ...plan.phases!, chaosMs: 0, calmMs: 0 };
  const counts = new Set([1, faults.length - 1, faults.length]);
  return [...counts].map((count) => ({ ...plan, phases, faults: faults.slice(0, count) }));
}

/** `job` must break the guarantee. */
export async function shrinkBreach(
  runner: Runner,
  { scenario, plan }: AuditJob,
  guarantee: Guarantee,
): Promise<Plan> {
  for (const smaller of smallerPlans(plan)) {
    const { record } = await runner.run({ scenario, plan: smaller });
    if (findingOf(record, guarantee) !== null && tookEffect(record)) return smaller;
  }
  return plan;
}
