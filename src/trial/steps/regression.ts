/**
 * Runs the regression of a service. A harmless edit can move a bug's window by milliseconds, so a
 * saved plan that passes proves nothing alone. Its situation is then tried in a few more trials.
 */

import { decide } from '../../harness/run/execute.ts';
import { planOfScenario } from '../../harness/scenario/regression.ts';
import { ownMachinesOf } from '../../services/context/machines.ts';
import { hasPointFaults, surveyOf } from '../../services/explore/survey.ts';
import { rerun } from '../once/rerun.ts';
import type { FinishedTrial, KafkaOptions } from '../run/experiment.ts';
import { finishTrial } from '../run/outcome.ts';
import { configured, planSchema } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { nearbyPlans, plansAtEffects } from '../search/situation.ts';

/** A plan with more faults was not shrunk to one situation. */
const mostFaults = 3;

/** Returns the trial that stands for the regression. Any other scenario has just one trial. */
export async function finishRegression(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
): Promise<FinishedTrial> {
  const done = await triedSituation(scenario, seed, options);
  const { failedOn } = options;
  if (failedOn === undefined || decide(done).result.verdict !== 'pass') return done;
  const unfinished = `the failure from ${failedOn} did not recur on this architecture, where the timing differs. Replay it on ${failedOn}, or search for it here with ordeal run or ordeal explore`;
  return { ...done, facts: { ...done.facts, unfinished } };
}

async function triedSituation(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
): Promise<FinishedTrial> {
  const saved = options.plan ?? planOfScenario(scenario, planSchema);
  const { length } = saved?.faults ?? [];
  const { failedOn, isRegression } = options;
  const isShrunk = length <= mostFaults && ownMachinesOf(scenario).size > 0;
  const isSituation = saved?.seed === seed && length > 0 && (isShrunk || failedOn);
  const isExact = options.isExact || options.trace || (options.plan && !isRegression && !failedOn);
  if (!isSituation || isExact || scenario.breaks) return finishTrial(scenario, seed, options);

  const exact = await finishTrial(scenario, seed, { ...options, findsPoints: true });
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
  const start = { scenario, seed, options, run: finishTrial };
  const whole = configured(scenario, plan);
  const nearby = nearbyPlans(plan, whole);
  const survey = surveyOf(exact.experiment, observer.processes);
  // A crash at another effect can show the bug, but it is not the saved situation.
  const isOnePoint = length === 1 && hasPointFaults(plan);
  for (const other of [...plansAtEffects(plan, whole, survey), ...nearby]) {
    const purpose = 'a variant of the regression';
    const done = await rerun(start, { options: { purpose, plan: other, coverage: null } });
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
