/** Gives the faults of a seed the list of effects that the scenario has without faults. */

import { projectCache } from '../../base/project-cache.ts';
import type { Baseline } from '../../services/faults/engine/baseline.ts';
import { controlOptions, keyOf, withoutOwnChecks } from '../controls/control.ts';
import { type Change, rerun, type TrialStart } from '../once/rerun.ts';
import type { Plan } from '../scenario/plan.ts';

const baselines = projectCache<Baseline>();
const mostKept = 16;

/** Seeds 1 and 3 do without it, so that a plain bug is reported at once. */
export const needsBaseline = ({ faults }: Plan): boolean =>
  faults.some((one) => one.kind === 'at-each-effect' && one.once);

/** The baseline has a seed of its own, so it is the same for every seed and every worker. */
export async function withBaseline(trial: TrialStart, plan: Plan): Promise<Plan> {
  const { scenario } = trial;
  const key = keyOf(scenario);
  if (!baselines.has(key)) {
    const phases = { ...plan.phases!, chaosMs: scenario.phases.chaosMs };
    const mode = plan.snapshots !== undefined && { snapshots: scenario.snapshots ?? true };
    const whole = { ...plan, seed: 'baseline', phases, ...mode };
    const change: Change = {
      scenario: withoutOwnChecks(scenario),
      seed: whole.seed,
      options: {
        ...controlOptions(trial, whole),
        purpose: 'the baseline',
        findsPoints: true,
        shortWait: true,
        strict: true,
      },
    };
    let done = await rerun(trial, change);
    if (!(done instanceof Error) && done.measured.snapshots && done.facts.violations?.length) {
      const real = { ...change.options!.plan!, snapshots: false };
      done = await rerun(trial, { ...change, options: { ...change.options, plan: real } });
    }
    // The seed has no verdict yet, and would be another run without its baseline.
    if (done instanceof Error) throw done;
    if (baselines.size === mostKept) baselines.clear();
    baselines.set(key, done.experiment.faultContext.faultPoints.baseline);
  }
  const services = Object.keys(scenario.machines);
  const faults = plan.faults.map((one) => {
    const service = services.find((name) => one.target === `every ${name}`);
    return one.kind === 'at-each-effect'
      ? { ...one, effects: baselines.get(key)!.effectsOf(service!) }
      : one;
  });
  return { ...plan, faults };
}
