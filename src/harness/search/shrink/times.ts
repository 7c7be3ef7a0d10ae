/** Time before and behind the failure. */
import type { Plan } from '../../../kafka-suite/config/plan.ts';
import type { ChangesOf } from './attempts.ts';

type Phases = NonNullable<Plan['phases']>;

function withPhases(plan: Plan, change: (phases: Phases) => Partial<Phases>): Plan {
  return { ...plan, phases: { ...plan.phases!, ...change(plan.phases!) } };
}

const calm = (plan: Plan): Plan[] => [
  withPhases(plan, () => ({ calmMs: 0 })),
  withPhases(plan, ({ calmMs }) => ({ calmMs: Math.floor(calmMs / 4) })),
];

/** Chaos lasts until its last fault has ended, whatever is said here. */
function rest(plan: Plan): Plan[] {
  const last = Math.max(0, ...(plan.activities ?? []).map(({ atMs }) => atMs));
  return [0, 1_000, 10_000]
    .map((more) => last + more)
    .filter((chaosMs) => chaosMs < plan.phases!.chaosMs)
    .map((chaosMs) => withPhases(plan, () => ({ chaosMs })));
}

const warmUp = (plan: Plan): Plan[] =>
  [0, 1_000]
    .filter((warmUpMs) => warmUpMs < plan.phases!.warmUpMs)
    .map((warmUpMs) => withPhases(plan, () => ({ warmUpMs })));

/** Calm, then what of chaos comes after the last fault, then the warm-up. */
export const timesOf: ChangesOf = ({ phases }) =>
  phases === undefined ? [] : [calm, rest, warmUp];
