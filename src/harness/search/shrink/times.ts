/** Time before and behind the failure. */

import type { BasePlan } from '../../scenario/plan.ts';
import type { ChangesOf } from './attempts.ts';

type Phases = NonNullable<BasePlan['phases']>;

function withPhases(plan: BasePlan, change: (phases: Phases) => Partial<Phases>): BasePlan {
  return { ...plan, phases: { ...plan.phases!, ...change(plan.phases!) } };
}

const calm = (plan: BasePlan): BasePlan[] => [
  withPhases(plan, () => ({ calmMs: 0 })),
  withPhases(plan, ({ calmMs }) => ({ calmMs: Math.floor(calmMs / 4) })),
];

/** Chaos lasts until its last fault has ended, whatever is said here. */
function rest(plan: BasePlan): BasePlan[] {
  const last = Math.max(0, ...(plan.activities ?? []).map(({ atMs }) => atMs));
  return [0, 1_000, 10_000]
    .map((more) => last + more)
    .filter((chaosMs) => chaosMs < plan.phases!.chaosMs)
    .map((chaosMs) => withPhases(plan, () => ({ chaosMs })));
}

const warmUp = (plan: BasePlan): BasePlan[] =>
  [0, 1_000]
    .filter((warmUpMs) => warmUpMs < plan.phases!.warmUpMs)
    .map((warmUpMs) => withPhases(plan, () => ({ warmUpMs })));

/** Calm, then what of chaos comes after the last fault, then the warm-up. */
export const timesOf: ChangesOf = ({ phases }) =>
  phases === undefined ? [] : [calm, rest, warmUp];
