/**
 * Scenarios that bring a plan: a failure that was found once, kept for good. Each of its trials
 * runs that plan, and under the plan's own seed everything happens as it did then.
 */

import { type Plan, storedPlanOf } from '../../kafka-suite/config/plan.ts';
import { InvalidInputError, type Scenario } from '../../kafka-suite/config/scenario.ts';

/** Null where the seed decides. Throws InvalidInputError for a plan that is none. */
export function planOfScenario({ name, plan }: Scenario): Plan | null {
  if (plan === undefined) return null;
  try {
    return storedPlanOf(plan, 'of the scenario').plan;
  } catch (error) {
    throw new InvalidInputError(`scenario "${name}": ${(error as Error).message}`);
  }
}

/** Whose chance a trial has: that of the scenario in which the plan was found, where it has one. */
export const chanceOf = (scenario: Scenario, seed: string): string =>
  `${planOfScenario(scenario)?.scenario ?? scenario.name}/${seed}`;
