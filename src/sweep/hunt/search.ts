/**
 * A search: rounds of trials, given out over the workers, until something is found or the budget is
 * spent. By hunting, each round learns from the one before; by plain drawing, each trial is another
 * seed. For a seed and a number of trials it is the same with any number of workers.
 */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import { type Candidate, Hunt, roundSize } from '../../harness/search/hunt/hunt.ts';
import { UsageError } from '../exit.ts';
import { Replays } from '../run/replays.ts';
import { searchRulesOf } from '../systems.ts';
import type { DescribedScenario } from '../workers/described.ts';
import type { SearchJob, SearchResult } from '../workers/job.ts';
import type { Crew } from '../workers/workers.ts';
import { share } from '../workers/workers.ts';

/** `10m`, `90s` or `500t`: a time or a number of trials. */
export interface Budget {
  readonly trials: number;
  readonly wallMs: number;
}

export function parseBudget(text: string): Budget {
  const [, digits, unit] = /^(\d{1,6})([tsmh])$/.exec(text) ?? [];
  const amount = Number(digits);
  if (unit === undefined || amount < 1)
    throw new UsageError(`--budget: "${text}" is not a budget: use 10m, 90s, 2h or 500t (trials)`);
  if (unit === 't') return { trials: amount, wallMs: Number.POSITIVE_INFINITY };
  const ms = { s: 1_000, m: 60_000, h: 3_600_000 }[unit]!;
  return { trials: Number.POSITIVE_INFINITY, wallMs: amount * ms };
}

/** Of a hunt that names no scenario. */
export const usualSearch = ['swarm'];

export interface Found extends SearchResult {
  readonly candidate: Candidate;
}

export interface Search {
  readonly workers: Crew;
  readonly scenarios: readonly Pick<DescribedScenario, 'name' | 'file'>[];
  readonly seed: number;
  readonly budget: Budget;
  /** Whether rounds learn from each other; then the plans to begin with. */
  readonly hunts: boolean;
  readonly corpus: readonly BasePlan[];
  /** Exhibits of which each trial tells whether they would have decided otherwise. */
  readonly beside?: ReadonlySet<string>;
  /** If true, the rest of a round is skipped after a failure. */
  readonly stopsAtFailure?: boolean;
  readonly interrupted: AbortSignal;
  /** Called after each trial. False ends the search, even in the middle of a round. */
  allowsTrialAfter?(result: SearchResult): boolean;
  /** Told of the trials of each round, in order of their numbers; true ends the search. */
  onRound(round: readonly Found[], search: Hunt): boolean | Promise<boolean>;
  /** A trial that threw or whose process was lost. */
  onTrouble(candidate: Candidate, error: Error): void;
}

/** Returns how many trials ran. */
export async function runSearch(search: Search): Promise<number> {
  const { budget, hunts, interrupted, scenarios, seed } = search;
  const hunt = new Hunt(
    searchRulesOf,
    scenarios.map(({ name }) => name),
    seed,
    search.corpus,
  );
  const begun = performance.now();
  const replays = new Replays();
  let done = 0;
  while (done < budget.trials && performance.now() - begun < budget.wallMs) {
    const size = Math.min(roundSize, budget.trials - done);
    const round = (hunts ? hunt.round() : hunt.seeds(roundSize)).slice(0, size);
    const { results, isLast } = await runRound(search, round, replays);
    if (interrupted.aborted) return done;
    if (hunts) {
      hunt.learn(
        results.map(({ candidate, plan, features, record: { events } }) => {
          return { candidate, plan, features: new Map(features), events };
        }),
      );
    }
    done = (isLast ? results.at(-1)!.candidate : round.at(-1)!).number;
    if ((await search.onRound(results, hunt)) || isLast) break;
  }
  return done;
}

/** In the order of their numbers, whichever is ready first. */
async function runRound(
  search: Search,
  round: readonly Candidate[],
  replays: Replays,
): Promise<{ results: Found[]; isLast: boolean }> {
  const { workers, interrupted } = search;
  const beside = [...(search.beside ?? [])];
  const files = new Map(search.scenarios.map(({ name, file }) => [name, file]));
  const results = new Map<number, Found>();
  let isLast = false;
  await share(workers, round, async (candidate, worker) => {
    if (interrupted.aborted || isLast) return;
    if (search.stopsAtFailure && [...results.values()].some(({ failure }) => failure)) return;
    const { number, scenario: name, seed, plan } = candidate;
    const job: SearchJob = { scenario: files.get(name)!, name, seed, plan, bug: null, beside };
    try {
      const result = await workers.ask(worker, 'search', {
        ...job,
        advice: replays.adviceFor(name),
      });
      replays.add(result);
      results.set(number, { ...result, candidate });
      isLast ||= search.allowsTrialAfter?.(result) === false;
    } catch (error) {
      if (!interrupted.aborted) search.onTrouble(candidate, error as Error);
    }
  });
  return { results: round.flatMap(({ number }) => results.get(number) ?? []), isLast };
}
