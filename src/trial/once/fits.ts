import { Trial } from '../../harness/run/trial.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { readPlanJson } from '../../harness/scenario/plan.ts';
import { leastCalmMs } from '../generate/cover.ts';
import { type Plan, planSchema } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { hasServices } from '../scenario/service-fields.ts';
import { survivesAll } from '../scenario/survives.ts';
import { kafka } from '../system.ts';

/**
 * Whether a changed plan can be run and, where its configuration must survive every fault, does:
 * else what it breaks proves nothing.
 */
export function fits(scenario: Scenario, plan: Plan, survives: boolean): boolean {
  if (!keepsGround(scenario, plan)) return false;
  try {
    // What no file could hold is no plan.
    readPlanJson(() => planSchema, plan, 'of a shrink');
    new Trial(kafka, scenario, plan.seed, { plan });
    return !survives || survivesAll(scenario, plan);
  } catch (error) {
    if (error instanceof InvalidInputError) return false;
    throw error;
  }
}

/**
 * What is a user's own relies on what his scenario says: his programs name topics and partitions,
 * his checkers know what records are read, and that all was calm for a while when they look.
 */
function keepsGround(scenario: Scenario, plan: Plan): boolean {
  const { checks, topics, workload } = scenario;
  const hasMachines = hasServices(scenario);
  const isOwn = hasMachines || checks.checkers.length > 0;
  if (isOwn && plan.phases !== undefined && plan.phases.calmMs < leastCalmMs(scenario))
    return false;
  if (!hasMachines) return true;
  if (plan.workload.isolation !== workload.isolation) return false;
  const left = new Map(plan.topics?.map(({ name, partitions }) => [name, partitions]));
  return (
    plan.topics === undefined ||
    topics.every(({ name, partitions }) => (left.get(name) ?? 0) >= partitions)
  );
}
