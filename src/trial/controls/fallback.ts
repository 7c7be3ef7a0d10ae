/**
 * Real processes start on a fixed date, each with its own files and a fixed PATH. A scenario that
 * cannot work that way, even without faults, runs with today's date, shared files or the host's
 * PATH, and its plan records that.
 *
 * A failure can vanish in another run by chance. So a setting counts as needed only if four fixed
 * seeds all fail without it and all pass with it. That depends on the scenario and the date alone,
 * so a worker remembers it. A seed that passes as it is, or without its faults, keeps its result.
 */

import { projectCache } from '../../base/project-cache.ts';
import { judge } from '../../harness/run/execute.ts';
import { Warnings } from '../../services/checks/warnings.ts';
import { SimRandom } from '../../sim/random.ts';
import { drawPlan } from '../generate/draw.ts';
import type { FinishedTrial, KafkaOptions } from '../run/experiment.ts';
import { type Environment, environmentOf } from '../scenario/environment.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { keyOf } from './baseline.ts';
import { controlOptions } from './control.ts';
import { rerun, type TrialStart } from './rerun.ts';

const [firstSeed, ...confirmingSeeds] = ['probe-1', 'probe-2', 'probe-3', 'probe-4'] as const;
const needs = projectCache<Environment | null>();
const mostKept = 16;

const passes = (done: FinishedTrial): boolean => judge(done).result.verdict === 'pass';

export async function withFallback(trial: TrialStart): Promise<FinishedTrial> {
  const { scenario, seed, options, run } = trial;
  const candidates = candidatesOf(scenario, options);
  if (candidates.length === 0) return run(scenario, seed, options);
  const works = (probe: string, change?: Environment): Promise<boolean> =>
    worksWithoutFaults({ ...trial, scenario: { ...scenario, ...change }, seed: probe });
  const needed = async (): Promise<Environment | null> => {
    const key = JSON.stringify(candidates) + keyOf(scenario);
    if (needs.size > mostKept) needs.clear();
    if (!needs.has(key)) needs.set(key, await neededAmong(candidates, works));
    return needs.get(key) ?? null;
  };
  // A trace and a player must see only the run that counts.
  const isWatched = options.hand || (options.trace && !options.isRealTime);
  if (isWatched && (await needed()) === null) return run(scenario, seed, options);
  const unwatched = isWatched ? { ...options, trace: null, hand: null } : options;
  const first = await run(scenario, seed, unwatched);
  const change = passes(first) ? null : await needed();
  const metFault = first.measured.faults.some(({ tookEffect }) => tookEffect);
  if (change !== null && !(metFault && (await works(seed)))) {
    const plan = options.plan || scenario.plan ? { ...first.experiment.plan, ...change } : null;
    const second = await rerun(trial, { scenario: change, options: { plan } });
    return second instanceof Error ? first : second;
  }
  return isWatched ? run(scenario, seed, options) : first;
}

/** Shared files come first, because they keep a seed independent of the host and the date. */
function candidatesOf(scenario: Scenario, options: KafkaOptions): Environment[] {
  const { plan, isNewPlan, isRegression, today } = options;
  // A regression may be older than these settings.
  const isReplay = plan && !isNewPlan && !isRegression;
  const { startDate, sharedFiles, hostPath } = { ...scenario, ...scenario.plan, ...plan };
  if (isReplay || (startDate ?? sharedFiles ?? hostPath) !== undefined) return [];
  const isolated = Object.values(scenario.machines).filter(
    (one) => one.command && !one.realNetwork,
  );
  const processes = isolated.reduce((sum, { image, count }) => sum + (image ? 0 : count), 0);
  return [
    ...(processes > 1 ? [{ sharedFiles: true }] : []),
    ...(processes > 0 && !options.isRealTime ? [{ hostPath: true }] : []),
    ...(isolated.length > 0 && today !== undefined && !options.isRealTime
      ? [{ startDate: today }]
      : []),
  ];
}

/** A scenario that needs no candidate costs one trial, or two if it fails without faults. */
async function neededAmong(
  candidates: readonly Environment[],
  works: (seed: string, change?: Environment) => Promise<boolean>,
): Promise<Environment | null> {
  const merged = (some: readonly Environment[]): Environment => Object.assign({}, ...some);
  if ((await works(firstSeed)) || !(await works(firstSeed, merged(candidates)))) return null;
  let kept = candidates;
  for (const one of candidates.toReversed()) {
    const others = kept.filter((other) => other !== one);
    if (others.length > 0 && (await works(firstSeed, merged(others)))) kept = others;
  }
  const change = merged(kept);
  for (const seed of confirmingSeeds)
    if ((await works(seed)) || !(await works(seed, change))) return null;
  return change;
}

/** It keeps the scenario's own checks, and uses the simulated cluster, which costs far less. */
async function worksWithoutFaults(trial: TrialStart): Promise<boolean> {
  const {
    seed,
    scenario: { breaks, ...scenario },
  } = trial;
  const random = new SimRandom(`${scenario.name}/${seed}`, 'plan/');
  const plan = { ...drawPlan(scenario, seed, random), phases: scenario.phases };
  const done = await rerun(trial, {
    scenario: { breaks: undefined, mayBreak: scenario.mayBreak.concat(breaks ?? []) },
    options: { ...controlOptions(trial, plan), apache: undefined, strict: false },
  });
  return !(done instanceof Error) && passes(done);
}

/** Names what the trial had and the scenario does not set. A replay of its plan says the same. */
export function withFallbackWarnings(scenario: Scenario, done: FinishedTrial): FinishedTrial {
  const added = new Warnings();
  for (const [field, value] of Object.entries(environmentOf(done.experiment.plan))) {
    if (field in environmentOf(scenario) || field === 'fileSystem' || field === 'snapshots')
      continue;
    const message = `the trial ran with ${field}: ${JSON.stringify(value)}, which Ordeal adds to the plan if real processes do not work without it. If that is right for your services, set it in the scenario`;
    added.add('setting-added', field, message, 1, String(value));
  }
  if (added.all.length === 0) return done;
  const warnings = [...added.all, ...(done.measured.warnings ?? [])];
  return { ...done, measured: { ...done.measured, warnings } };
}
