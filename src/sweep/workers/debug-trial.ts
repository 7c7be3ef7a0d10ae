/** The worker's side of `replay --debug`. */
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { UsageError } from '../exit.ts';
import { loadPlan } from '../results/plan-file.ts';
import { loadScenario } from '../scenarios.ts';
import { runAnyTrial } from '../systems.ts';
import type { ReplayJob } from './job.ts';
import { guarded, rulesOf } from './timed-trial.ts';

export type DebugJob = Pick<ReplayJob, 'scenario' | 'seed' | 'plan' | 'bug'>;

/**
 * Runs the trial without a trace, so the service's code is not instrumented and a debugger steps
 * through it as written. The replay that follows writes the report.
 */
export async function debugTrial({ scenario: file, seed, plan, bug }: DebugJob): Promise<null> {
  const { scenario } = await loadScenario(file);
  const given = plan === null ? null : loadPlan(plan, scenario.name, seed);
  const options = { plan: given, ...rulesOf(bug) };
  try {
    await guarded(() => runAnyTrial(scenario, seed, options));
  } catch (error) {
    throw error instanceof InvalidInputError ? new UsageError(error.message) : error;
  }
  return null;
}
