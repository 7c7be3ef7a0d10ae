/**
 * Runs the regression of a service. A harmless edit can move a bug's window by milliseconds, so a
 * saved plan that passes proves nothing alone. Its situation is then tried in a few more trials.
 */

import { planOfScenario } from '../../harness/scenario/regression.ts';
import { hasPointFaults } from '../../services/explore/survey.ts';
import { ownMachinesOf } from '../../services/machines/schema.ts';
import { configured, planSchema } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { nearbyPlans, plansAtEffects } from '../search/situation.ts';
import type { KafkaOptions } from './experiment.ts';
import type { TrialResult } from './result.ts';
import type { TrialOutcome } from './trial.ts';
import { runLocated } from './trial.ts';

/** A plan with more faults was not shrunk to one situation. */
const mostFaults = 3;

/** Any other trial runs as `runLocated` runs it. */
export async function runRegression(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
): Promise<TrialOutcome> {
  const saved = options.plan ?? planOfScenario(scenario, planSchema);
  const { length } = saved?.faults ?? [];
  const isSituation =
    saved?.seed === seed && length > 0 && length <= mostFaults && ownMachinesOf(scenario).size > 0;
  const isExact = options.isExact || options.trace || (options.plan && !options.isRegression);
  if (!isSituation || isExact || scenario.breaks) return runLocated(scenario, seed, options);

  const { survey, ...exact } = await runLocated(scenario, seed, { ...options, findsPoints: true });
  const { plan, result } = exact;
  const hasOccurred = ({ faults }: TrialResult): boolean =>
    plan.faults.every((_, at) => faults.some(({ id, tookEffect }) => id === at && tookEffect));
  let trials = 1;
  const held = result.verdict === 'pass' && hasOccurred(result) ? [exact] : [];
  const ending = (last: TrialOutcome, more: Partial<TrialResult> = {}): TrialOutcome => ({
    ...last,
    result: { ...last.result, ...more, regression: { trials, held: held.length } },
  });
  if (result.verdict === 'fail' || (result.verdict === 'inconclusive' && hasOccurred(result)))
    return ending(exact);

  const whole = configured(scenario, plan);
  const nearby = nearbyPlans(plan, whole);
  // A crash at another effect can show the bug, but it is not the saved situation.
  const isOnePoint = length === 1 && hasPointFaults(plan);
  for (const other of [...plansAtEffects(plan, whole, survey!), ...nearby]) {
    const outcome = await runLocated(scenario, seed, { ...options, plan: other, coverage: null });
    trials++;
    const { verdict, faults } = outcome.result;
    const isUnchecked = verdict === 'inconclusive' && faults.some(({ tookEffect }) => tookEffect);
    if (verdict === 'fail' || isUnchecked) return ending(outcome);
    const counts = isOnePoint || nearby.includes(other);
    if (counts && verdict === 'pass' && hasOccurred(outcome.result)) held.push(outcome);
  }
  if (held.length > 0) return ending(held[0]!);
  const gone =
    'the situation no longer occurs: its faults did not all take effect in any trial. Search for the bug again, or delete the regression';
  return ending(exact, { verdict: 'inconclusive', reason: result.reason ?? gone });
}
