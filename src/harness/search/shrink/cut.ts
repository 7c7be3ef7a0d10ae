/** What comes after a failure has nothing to do with it, and would cost each plan that is tried. */

import type { BasePlan } from '../../scenario/plan.ts';
import type { Failing, Pass } from './attempts.ts';
import { activitiesOf, limpOf } from './lists.ts';

/** Behind the failure, for plans under which it comes a little later. */
const spareMs = 1_000;

export const cutAtFailure: Pass = async (failing, attempts) => {
  const { plan, brokeAtMs } = failing;
  if (plan.phases === undefined || brokeAtMs + spareMs >= plan.phases.chaosMs) return failing;
  const cut = until(failing, Math.max(0, brokeAtMs + spareMs));
  const noCalm = { ...cut, phases: { ...cut.phases!, calmMs: 0 } };
  return (await attempts.first([noCalm, cut])) ?? failing;
};

function until({ plan }: Failing, chaosMs: number): BasePlan {
  const faults = plan.faults
    .filter(({ atMs }) => atMs < chaosMs)
    .map((fault) => ({ ...fault, durationMs: Math.min(fault.durationMs, chaosMs - fault.atMs) }));
  const activities = activitiesOf.read(plan).filter(({ atMs }) => atMs < chaosMs);
  const cut = { ...plan, faults, phases: { ...plan.phases!, chaosMs } };
  return limpOf.write(activitiesOf.write(cut, activities), []);
}
