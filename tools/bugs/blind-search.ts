/**
 * Searches for all bugs at once. The search runs on the correct rules, so no bug guides it. Each
 * trial runs again with every bug that would have changed a decision in it, until one fails.
 */

import type { BasePlan } from '../../src/harness/scenario/plan.ts';
import { type Found, runSearch } from '../../src/sweep/hunt/search.ts';
import { share } from '../../src/sweep/trial/sweep.ts';
import type { DescribedScenario } from '../../src/sweep/workers/described.ts';
import type { Workers } from '../../src/sweep/workers/workers.ts';
import { isKnown, type Progress } from './findings.ts';

export interface BlindSearch {
  readonly workers: Workers;
  readonly scenarios: readonly DescribedScenario[];
  readonly corpus: readonly BasePlan[];
  readonly seed: number;
  /** The maximum number of trials. */
  readonly trials: number;
  readonly interrupted: AbortSignal;
}

/** Receives what a search finds. */
export interface Finder {
  /** Called after each round, with the progress of each bug by its id. */
  onProgress(byBug: ReadonlyMap<string, Progress>): void;
  onFound(id: string, progress: Progress, plan: BasePlan): void;
  /** Called for a trial that fails without a bug. It counts for none. */
  onAlarm(trial: Found): void;
}

/** `known` is the progress of earlier searches. */
export async function searchFor(
  known: ReadonlyMap<string, Progress>,
  isGuided: boolean,
  search: BlindSearch,
  finder: Finder,
): Promise<void> {
  const { trials, workers } = search;
  const byBug = new Map(known);
  const open = new Set([...known.keys()].filter((id) => !isKnown(known.get(id)!, trials)));
  if (open.size === 0) return;
  await runSearch({
    ...search,
    runner: workers,
    isGuided,
    shadowBugs: open,
    budget: { trials, wallMs: Infinity },
    async onRound(round) {
      for (const trial of round) if (trial.record.verdict === 'fail') finder.onAlarm(trial);
      await share(
        workers,
        [...open],
        () => false,
        async (id) => {
          for (const trial of round) {
            const progress = await progressAfter(trial, id, byBug.get(id)!, search);
            byBug.set(id, progress);
            if (progress.trial === null) continue;
            open.delete(id);
            return finder.onFound(id, progress, trial.plan);
          }
        },
      );
      finder.onProgress(byBug);
      return open.size === 0;
    },
    onError: ({ scenario, seed }, { message }) => complain(`${scenario} ${seed}`, message),
  });
}

/** Throws if the search is interrupted. */
async function progressAfter(
  { candidate, decidingBugs, plan, record: right }: Found,
  id: string,
  before: Progress,
  { scenarios, workers, interrupted }: BlindSearch,
): Promise<Progress> {
  const { number, scenario, seed } = candidate;
  if (number <= before.trials) return before;
  const passed = { ...before, trials: number, wallMs: before.wallMs + right.wallMs };
  if (right.verdict === 'fail' || !decidingBugs.includes(id)) return passed;
  const { file } = scenarios.find(({ name }) => name === scenario)!;
  const request = {
    scenario: file,
    seed,
    plan,
    bug: id,
    options: { until: 'anything' },
    locates: true,
  };
  try {
    const { verdict, violations, wallMs } = (await workers.run(request)).record;
    const progress = { ...passed, decided: before.decided + 1, wallMs: before.wallMs + wallMs };
    if (verdict !== 'fail') return progress;
    const property = violations[0]?.property ?? null;
    return {
      ...progress,
      trial: number,
      property,
      seed,
      scenario,
      varied: candidate.plan !== null,
    };
  } catch (error) {
    if (interrupted.aborted) throw error;
    complain(`${scenario} ${seed} under ${id}`, (error as Error).message);
    return passed;
  }
}

const complain = (trial: string, message: string): void =>
  void process.stderr.write(`${trial}: ${message}\n`);
