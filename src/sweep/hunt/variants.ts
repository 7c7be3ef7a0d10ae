/** Plans near one that fails in the simulation. Each allows for one difference of Apache Kafka. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { RunRecord } from '../../trial/run/result.ts';

export interface Variant {
  readonly name: string;
  readonly plan: BasePlan;
}

/** `reports` and `chaosAtMs` are from the plan's simulated trial. The plan itself comes first. */
export function variantsOf(
  plan: BasePlan,
  reports: RunRecord['faults'],
  chaosAtMs: number,
): Variant[] {
  const all = [
    { name: 'same', plan },
    { name: 'pinned', plan: pinned(plan, reports, chaosAtMs) },
    { name: 'slower', plan: slower(plan) },
    { name: 'reseeded', plan: { ...plan, seed: String(Number(plan.seed) + 1) } },
  ];
  const texts = all.map((one) => JSON.stringify(one.plan));
  return all.filter((_, at) => texts.indexOf(texts[at]!) === at);
}

/** Kafka may elect other nodes, and does not show every trigger event. */
function pinned(plan: BasePlan, reports: RunRecord['faults'], chaosAtMs: number): BasePlan {
  const faults = plan.faults.map((fault, id) => {
    const [report, ...turns] = reports.filter((one) => one.id === id);
    if (report?.affected.length !== 1 || turns.length > 0) return fault;
    const { when, ...rest } = fault;
    const atMs = when ? Math.max(0, Math.round(report.at - chaosAtMs)) : fault.atMs;
    return { ...rest, atMs, target: report.affected[0]!.machine };
  });
  return { ...plan, faults: faults.toSorted((a, b) => a.atMs - b.atMs) };
}

/** A shrunk fault is only just long enough, and Kafka takes longer to start and to react. */
function slower(plan: BasePlan): BasePlan {
  const faults = plan.faults.map((fault) => ({
    ...fault,
    atMs: 2 * fault.atMs,
    durationMs: 2 * fault.durationMs,
  }));
  const { phases, activities } = plan;
  return {
    ...plan,
    faults,
    ...(phases && { phases: { ...phases, chaosMs: 2 * phases.chaosMs } }),
    ...(activities && { activities: activities.map((one) => ({ ...one, atMs: 2 * one.atMs })) }),
  };
}
