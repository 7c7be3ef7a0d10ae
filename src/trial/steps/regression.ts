/**
 * The step that runs variants of a regression test's saved plan, such as with later faults. A
 * harmless edit can move a bug's timing window by milliseconds, so a pass of the saved plan alone
 * proves nothing.
 */

import { decide } from '../../harness/run/execute.ts';
import { hasPointFaults, surveyOf } from '../../services/explore/survey.ts';
import { runOnce } from '../once/once.ts';
import { asError, changed } from '../once/rerun.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import { configured, type Plan } from '../scenario/plan.ts';
import { nearbyPlans, plansAtEffects } from '../search/situation.ts';
import { confirm } from './confirm.ts';
import { control } from './control.ts';
import type { Course } from './plan.ts';
import { usualAddress } from './usual-address.ts';

/**
 * Runs variants of a regression test's saved plan if needed, and returns the run to report. `exact`
 * is the run of the unchanged plan, which any other kind of trial gets back.
 */
export async function regression(exact: FinishedTrial, course: Course): Promise<FinishedTrial> {
  const done = course.triesSituation ? await triedSituation(exact, course) : exact;
  const { failedOn } = course.start.options;
  if (failedOn === undefined || decide(done).result.verdict !== 'pass') return done;
  const unfinished = `the failure from ${failedOn} did not recur on this architecture, where the timing differs. Replay it on ${failedOn}, or search for it here with ordeal run or ordeal explore`;
  return { ...done, facts: { ...done.facts, unfinished } };
}

/** Runs one variant of the saved plan, with the same retries and confirmations as a first run. */
async function runVariant(
  { start }: FinishedTrial,
  plan: Plan,
  course: Course,
): Promise<FinishedTrial> {
  const purpose = 'a variant of the regression';
  const options = { purpose, plan, coverage: null, findsPoints: false, endsAtLoss: false };
  let done = await runOnce(changed(start, { options }));
  done = await usualAddress(done);
  done = await control(done);
  return confirm(done, course);
}

async function triedSituation(exact: FinishedTrial, course: Course): Promise<FinishedTrial> {
  const { plan, observer } = exact.experiment;
  const { verdict, reason } = decide(exact).result;
  const hasOccurred = ({ measured: { faults } }: FinishedTrial): boolean =>
    plan.faults.every((_, at) => faults.some(({ id, tookEffect }) => id === at && tookEffect));
  let trials = 1;
  const held = verdict === 'pass' && hasOccurred(exact) ? [exact] : [];
  const ending = (last: FinishedTrial): FinishedTrial => ({
    ...last,
    measured: { ...last.measured, regression: { trials, held: held.length } },
  });
  if (verdict === 'fail' || (verdict === 'inconclusive' && hasOccurred(exact)))
    return ending(exact);

  const undecided = (unfinished: string): FinishedTrial =>
    ending({ ...exact, facts: { ...exact.facts, unfinished } });
  const whole = configured(exact.start.scenario, plan);
  const nearby = nearbyPlans(plan, whole);
  const survey = surveyOf(exact.experiment, observer.processes);
  // Also try the faults at the service's other side effects, where the bug may show now. A pass of
  // such a variant counts only if the saved plan is itself a single fault at a side effect.
  const isOnePoint = plan.faults.length === 1 && hasPointFaults(plan);
  for (const other of [...plansAtEffects(plan, whole, survey), ...nearby]) {
    const done = await runVariant(exact, other, course).catch(asError);
    if (done instanceof Error) return undecided(`a trial of its situation failed: ${done.message}`);
    trials++;
    const { verdict, faults } = decide(done).result;
    const isUnchecked = verdict === 'inconclusive' && faults.some(({ tookEffect }) => tookEffect);
    if (verdict === 'fail' || isUnchecked) return ending(done);
    const counts = isOnePoint || nearby.includes(other);
    if (counts && verdict === 'pass' && hasOccurred(done)) held.push(done);
  }
  if (held.length > 0) return ending(held[0]!);
  const gone =
    'the situation no longer occurs: its faults did not all take effect in any trial. Search for the bug again, or delete the regression';
  return undecided(reason ?? gone);
}
