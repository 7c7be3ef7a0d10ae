/** The plan files that commands write and take. */

import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { BasePlan, StoredPlan } from '../../harness/scenario/plan.ts';
import { planVersion } from '../../stored/plan.ts';
import { isPlanWithoutKafka } from '../../trial/scenario/no-cluster.ts';
import type { Plan } from '../../trial/scenario/plan.ts';
import { packageVersion } from '../about.ts';
import { UsageError } from '../exit.ts';
import { readStoredPlan } from './read-plan.ts';

/** The content of a plan file. `digest` is that of a complete run of the plan, if there was one. */
export function planText(plan: BasePlan, digest = ''): string {
  const recorded = { ordealVersion: packageVersion(), ...(digest === '' ? {} : { digest }) };
  const shown = isPlanWithoutKafka(plan as Plan) ? { ...plan, workload: undefined } : plan;
  return `${JSON.stringify({ version: planVersion, ...recorded, ...shown }, null, 2)}\n`;
}

/** The plan kept in a file, which must be for this scenario and seed. Throws a UsageError. */
export function loadStoredPlan(path: string, scenario: string, seed: string): StoredPlan {
  try {
    const stored = readStoredPlan(path);
    const { plan } = stored;
    const differs = (field: string, there: string, here: string): UsageError =>
      new UsageError(`--plan: ${path}: ${field}: the plan is for "${there}", not "${here}"`);
    if (plan.scenario !== scenario) throw differs('scenario', plan.scenario, scenario);
    if (plan.seed !== seed) throw differs('seed', plan.seed, seed);
    return stored;
  } catch (error) {
    if (error instanceof InvalidInputError) throw new UsageError(`--plan: ${error.message}`);
    throw error;
  }
}

export const loadPlan = (path: string, scenario: string, seed: string): BasePlan =>
  loadStoredPlan(path, scenario, seed).plan;
