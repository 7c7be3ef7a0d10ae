/**
 * The last step of a trial. It verifies the causal explanation (story) of each violation by running
 * the trial again with changes, such as fewer faults. It cannot change the verdict.
 */

import { hasControl } from '../trial/controls/control.ts';
import { withSameInputs } from '../trial/controls/same-inputs.ts';
import type { FinishedTrial } from '../trial/run/experiment.ts';
import type { TrialResult, ViolationReport } from '../trial/run/result.ts';
import { failureOf } from '../trial/search/shrink/signature.ts';
import { explained, failed, hasStory } from '../trial/steps/stories.ts';
import { controlsOf } from './controls.ts';
import { testedByControls } from './fault-control.ts';
import { faultsIn } from './needed-fault.ts';
import { processLines } from './process-lines.ts';
import { withSettings } from './settings/settings.ts';

/**
 * What `explain` verifies with extra runs. `stories` is the causal explanation of each violation.
 * `all` adds a fault-free run, which shows whether the failure needs any fault.
 */
export type Tests = 'none' | 'stories' | 'all';

export async function explain(
  done: FinishedTrial,
  result: TrialResult,
  tests: Tests,
): Promise<TrialResult> {
  if (tests === 'none') return result;
  const tested = await withTestedStories(done, result).catch((error: Error) =>
    explained(result, failed(done.start.scenario.name, 'a control', error)),
  );
  const compared = tests === 'all' || hasControl(done) ? await withSameInputs(done, true) : done;
  const { needsFault } = compared.measured;
  return { ...tested, ...(needsFault !== undefined && { needsFault }) };
}

/**
 * Verifies each violation's explanation with extra runs. Then adds source locations: lines in the
 * code of real processes, and the lines of relevant settings.
 */
async function withTestedStories(done: FinishedTrial, result: TrialResult): Promise<TrialResult> {
  const { context } = done.experiment.services ?? {};
  if (context === undefined) return result;
  const { scenario, options } = done.start;
  const accounts: (ViolationReport | undefined)[] = [];
  // Whether to rerun with fewer faults to find the one that causes the failure. On Apache Kafka
  // that would take minutes. No rerun can remove `plan.limp`, which keeps machines down.
  const searches =
    !options.apache && !done.experiment.plan.limp && done.measured.needsFault !== false;
  const all = faultsIn(result.faults, context.disturbances(0, context.now()));
  const shown = failureOf(result, scenario.mayBreak);
  for (const one of result.violations) {
    const controls = controlsOf(done, one);
    const subject = { scene: context, controls, faults: searches && one === shown ? all : [] };
    accounts.push(hasStory(one) ? await testedByControls(one, subject) : undefined);
  }
  const proven = explained(result, { accounts });
  const located = explained(proven, await processLines(done, proven));
  return explained(located, {
    accounts: located.violations.map((one) => (hasStory(one) ? withSettings(one, context) : one)),
  });
}
