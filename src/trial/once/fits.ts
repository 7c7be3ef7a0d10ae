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
 * Whether a changed plan is valid for the scenario. If `survives` is set, the cluster's
 * configuration must also be able to tolerate all the plan's faults, or else a violation would
 * prove nothing.
 */
export function fits(scenario: Scenario, plan: Plan, survives: boolean): boolean {
  if (!keepsGround(scenario, plan)) return false;
  try {
    // The plan must be valid as a file too, because it will be saved.
    readPlanJson(() => planSchema, plan, 'of a shrink');
    new Trial(kafka, scenario, plan.seed, { plan });
    return !survives || survivesAll(scenario, plan);
  } catch (error) {
    if (error instanceof InvalidInputError) return false;
    throw error;
  }
}

/**
 * Whether the plan keeps the settings on which the user's code relies. Services use the scenario's
 * topics and partitions, and custom checkers need its fault-free phase at the end (`calmMs`).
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
