/** A regression scenario has a fixed plan. With the plan's seed, it repeats the original failure. */
import type * as z from 'zod';
import { InvalidInputError } from './input-error.ts';
import type { BasePlan } from './plan.ts';
import { readPlanJson } from './plan.ts';
import type { BaseScenario } from './scenario.ts';

/** Null if the seed generates the plan. Throws InvalidInputError for an invalid one. */
export function planOfScenario({ name, plan }: BaseScenario, schema: z.ZodObject): BasePlan | null {
  if (plan === undefined) return null;
  try {
    return readPlanJson(() => schema, plan, 'of the scenario').plan;
  } catch (error) {
    throw new InvalidInputError(`scenario "${name}": ${(error as Error).message}`);
  }
}
