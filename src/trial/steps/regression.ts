/**
 * The step that tries a regression's situation. A harmless edit can move a bug's window by
 * milliseconds, so a saved plan that passes proves nothing alone. A few plans near it run too.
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

/** Returns the run that stands for the regression. For any other trial, that is `exact`. */
export async function regression(exact: FinishedTrial, course: Course): Promise<FinishedTrial> {
  const done = course.triesSituation ? await triedSituation(exact, course) : exact;
  const { failedOn } = course.start.options;
  if (failedOn === undefined || decide(done).result.verdict !== 'pass') return done;
  const unfinished = `the failure from ${failedOn} did not recur on this architecture, where the timing differs. Replay it on ${failedOn}, or search for it here with ordeal run or ordeal explore`;
  return { ...done, facts: { ...done.facts, unfinished } };
}

/** A variant takes the steps that come before this one. */
async function runVariant(
  { start }: FinishedTrial,
  plan: Plan,
  course: Course,
): Promise<FinishedTrial> {
  const purpose = 'a variant of the regression';
  let done = await runOnce(
    changed(start, { options: { purpose, plan, coverage: null, findsPoints: false } }),
  );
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
  // A crash at another effect can show the bug, but it is not the saved situation.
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
