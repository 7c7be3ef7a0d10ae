/**
 * The step that runs the scenario without faults (the baseline) to list the services' side effects,
 * such as sends and commits. The plan's `at-each-effect` faults are then aimed at those effects.
 */

import type { Baseline } from '../../services/faults/engine/baseline.ts';
import { SharedControls, withUsualStarts } from '../controls/shared.ts';
import { isCovered } from '../generate/cover.ts';
import { runOnce } from '../once/once.ts';
import { changed } from '../once/rerun.ts';
import type { FinishedTrial, TrialStart } from '../run/experiment.ts';
import type { Plan } from '../scenario/plan.ts';
import { withRealStarts } from '../scenario/snapshots.ts';
import type { Course } from './plan.ts';
import { usualAddress, withKnownAddress } from './usual-address.ts';

const baselines = new SharedControls<Baseline>(16);

/**
 * Whether the plan needs a fault-free run first, to list the services' side effects. The plans of
 * seeds 1 and 3 do not, so that they report a simple bug without delay.
 */
const needsBaseline = ({ faults }: Plan): boolean =>
  faults.some((one) => one.kind === 'at-each-effect' && one.once);

export async function baseline({ start, generated: plan }: Course): Promise<TrialStart> {
  const { scenario, options } = start;
  if (plan === null || options.apache || !isCovered(scenario) || !needsBaseline(plan)) return start;
  const phases = { ...plan.phases!, chaosMs: scenario.phases.chaosMs };
  const found = await baselines.resultOf(withKnownAddress(start), {
    plan: withUsualStarts({ ...plan, seed: 'baseline', phases }, scenario),
    options: { purpose: 'the baseline', findsPoints: true, shortWait: true, strict: true },
    read: effectsIn,
  });
  // If the fault-free run failed, abort the trial. It has no verdict to lose yet, and without the
  // list of side effects the seed would run differently.
  if (found instanceof Error) throw found;
  const services = Object.keys(scenario.machines);
  const faults = plan.faults.map((one) => {
    const service = services.find((name) => one.target === `every ${name}`);
    return one.kind === 'at-each-effect' ? { ...one, effects: found.effectsOf(service!) } : one;
  });
  return changed(start, { options: { plan: { ...plan, faults } } });
}

async function effectsIn(first: FinishedTrial): Promise<Baseline> {
  let done = await usualAddress(first);
  // Run again without JVM snapshots after a violation. The snapshots may have caused it, and a
  // service that failed may not have performed all its side effects.
  if (done.measured.snapshots && done.facts.violations?.length) {
    const plan = withRealStarts(done.experiment.plan);
    done = await runOnce(changed(done.start, { options: { plan } }));
  }
  return done.experiment.faultContext.faultPoints.baseline;
}
