/**
 * Trials run from code, in this process and one at a time: for tests, and for tools of one's own.
 * The command runs them in processes of their own instead, so that it can end what never ends.
 */

import { runLocated, type TrialOptions, type TrialOutcome } from '../harness/run/trial.ts';
import { Coverage } from '../harness/search/coverage/coverage.ts';
import { Hunt, roundSize } from '../harness/search/hunt/hunt.ts';
import { type Plan, storedPlanOf } from '../kafka-suite/config/plan.ts';
import { type Scenario, type ScenarioInput, scenario } from '../kafka-suite/config/scenario.ts';
import { describeFailure } from '../report/terminal.ts';
import { installGuard } from '../sim/guard.ts';

export interface TrialInput {
  /** Determines all random choices. Default: 1. */
  readonly seed?: string | number;
  /** A saved or edited plan to use instead of generating one from the seed. */
  readonly plan?: Plan;
  /** Aborts the trial, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

/**
 * Runs one trial. The same scenario, seed and plan always give the same result. Throws
 * InvalidInputError for an invalid scenario or plan.
 */
export async function trial(
  given: Scenario | ScenarioInput,
  { seed = 1, plan, signal }: TrialInput = {},
): Promise<TrialOutcome> {
  signal?.throwIfAborted();
  let end = (): void => {};
  const watch: TrialOptions['watch'] = (_, stop) => {
    end = () => stop(new Error('the trial was aborted'));
  };
  const abort = (): void => end();
  signal?.addEventListener('abort', abort);
  try {
    const checked = plan ? storedPlanOf(plan, 'option').plan : null;
    const options = { plan: checked, coverage: null, watch };
    return await guarded(scenario(given), String(seed), options);
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

export interface HuntOptions {
  /** Maximum number of trials. */
  readonly trials: number;
  readonly seed?: number;
}

/** Runs a coverage-guided search. Returns the first failing trial with its plan, or null. */
export async function hunt(
  given: Scenario | ScenarioInput,
  { trials, seed = 1 }: HuntOptions,
): Promise<TrialOutcome | null> {
  const checked = scenario(given);
  const search = new Hunt([checked.name], seed);
  for (let done = 0; done < trials; done += roundSize) {
    const round = [];
    for (const candidate of search.round().slice(0, trials - done)) {
      const coverage = new Coverage();
      const options = { plan: candidate.plan, coverage };
      const outcome = await guarded(checked, candidate.seed, options);
      const { plan, result } = outcome;
      if (result.verdict === 'fail') return outcome;
      round.push({ candidate, plan, features: coverage.features, events: result.events });
    }
    search.learn(round);
  }
  return null;
}

/** Formats a trial's violations, their evidence in time order, and how to rerun the trial. */
export function explain(outcome: TrialOutcome): string {
  const { result, plan } = outcome;
  const again = `trial(scenario, { seed: '${result.seed}', plan }), plan: ${JSON.stringify(plan)}`;
  return explainWith(outcome, again);
}

/** The same with another way to run it again. */
export const explainWith = ({ result }: TrialOutcome, again: string): string =>
  describeFailure(result, again);

async function guarded(
  given: Scenario,
  seed: string,
  options: Pick<TrialOptions, 'plan' | 'coverage' | 'watch'>,
): Promise<TrialOutcome> {
  const sourceRoot = process.cwd();
  const lift = installGuard();
  try {
    return await runLocated(given, seed, { ...options, sourceRoot });
  } finally {
    lift();
  }
}
