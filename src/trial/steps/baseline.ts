/**
 * The step that finds the services' side effects in a fault-free run (the baseline), and passes
 * them to the seed's `at-each-effect` faults.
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

/** Seeds 1 and 3 need no baseline, so that they report a simple bug without delay. */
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
  // Throw, because there is no verdict to lose yet, and without a baseline the run would differ.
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
  // A service that fails because of its snapshots may not have reached all its effects.
  if (done.measured.snapshots && done.facts.violations?.length) {
    const plan = withRealStarts(done.experiment.plan);
    done = await runOnce(changed(done.start, { options: { plan } }));
  }
  return done.experiment.faultContext.faultPoints.baseline;
}
