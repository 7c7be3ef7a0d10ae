/**
 * Shrinks a plan that fails: faults first, then what clients do, then the configuration, then time.
 * Each pass gives the next one less to run. What comes out depends on the plan alone, not on how
 * many candidates are tried at once.
 */

import type { BasePlan } from '../../scenario/plan.ts';
import type { Attempts, Failing, NamedPass } from './attempts.ts';

/** `onPass` is told what is looked at next, and how small it is by now. */
export async function shrink(
  passes: readonly NamedPass[],
  failing: Failing,
  attempts: Attempts,
  onPass: (about: string, best: Failing) => void = () => {},
): Promise<Failing> {
  let best = failing;
  const others = onlyOthers(attempts, failing.plan);
  for (let before: Failing | null = null; before !== best;) {
    before = best;
    for (const { about, pass } of passes) {
      onPass(about, best);
      best = await pass(best, others);
    }
  }
  return best;
}

/** A plan that was the smallest before is none again: so it comes to an end. */
function onlyOthers(attempts: Attempts, first: BasePlan): Attempts {
  const known = new Set([JSON.stringify(first)]);
  return {
    async first(candidates) {
      const others = candidates.filter((plan) => !known.has(JSON.stringify(plan)));
      const found = others.length === 0 ? null : await attempts.first(others);
      if (found !== null) known.add(JSON.stringify(found.plan));
      return found;
    },
  };
}
