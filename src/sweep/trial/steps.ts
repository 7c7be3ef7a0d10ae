/**
 * The steps of a Kafka trial, in their order. Each takes the trial so far and returns it with what
 * the step found out. A step that needs another run calls `runOnce`, the only function that runs a
 * plan.
 */

import { explain } from '../../explain/explain.ts';
import { explainedLike } from '../../explain/recorded.ts';
import { runOnce } from '../../trial/once/once.ts';
import type { KafkaOptions, TrialStart } from '../../trial/run/experiment.ts';
import type { TrialOutcome } from '../../trial/run/outcome.ts';
import type { TrialResult } from '../../trial/run/result.ts';
import type { Scenario } from '../../trial/scenario/scenario.ts';
import { baseline } from '../../trial/steps/baseline.ts';
import { confirm } from '../../trial/steps/confirm.ts';
import { control } from '../../trial/steps/control.ts';
import { inFull } from '../../trial/steps/in-full.ts';
import { type Needs, plan } from '../../trial/steps/plan.ts';
import { regression } from '../../trial/steps/regression.ts';
import { trace } from '../../trial/steps/trace.ts';
import { usualAddress, withKnownAddress } from '../../trial/steps/usual-address.ts';
import { verdict } from '../../trial/steps/verdict.ts';
import { type Advice, type Located, replay } from './replay.ts';

/** The optional work that a caller requests in addition to the verdict. */
export interface Wanted extends Needs {
  readonly advice?: Advice | undefined;
  /** An explained result of the same code. A trial that repeats it is not explained again. */
  readonly explained?: TrialResult | undefined;
  /** Called with the outcome before the explanation runs start, since they can take minutes. */
  readonly announce?: ((outcome: TrialOutcome) => void) | undefined;
}

/**
 * Runs one trial from planning to the verdict, and explains a failure if `wanted.locates` is set.
 * Throws InvalidInputError for a scenario or a plan that cannot run.
 */
export async function runSteps(
  asked: TrialStart,
  wanted: Wanted = {},
): Promise<TrialOutcome & Located> {
  const course = plan(asked, wanted);
  const start = await baseline(course);

  let done = await runOnce(withKnownAddress(start));
  done = await usualAddress(done);
  done = await control(done);
  done = await inFull(done);
  done = await confirm(done, course);
  done = await regression(done, course);
  done = await trace(done, course);

  const outcome = verdict(done);
  // Skip the explanation if it is not wanted, or if this trial searched for a failure that was
  // saved on another CPU architecture. The caller then replays the plan that the search found.
  if (!wanted.locates || (asked.options.failedOn && outcome.result.regression)) return outcome;
  const known = wanted.explained && explainedLike(outcome.result, wanted.explained);
  if (known) return { ...outcome, result: known };
  if (!outcome.result.realTime) wanted.announce?.(outcome);

  const { result, tests, ...located } = await replay(done, outcome.result, course, wanted.advice);
  return { ...outcome, ...located, result: await explain(done, result, tests) };
}

/** Runs one trial up to its verdict, without the extra runs that explain a failure. */
export const runTrial = (
  scenario: Scenario,
  seed: string,
  options: KafkaOptions = {},
): Promise<TrialOutcome> => runSteps({ scenario, seed, options });
