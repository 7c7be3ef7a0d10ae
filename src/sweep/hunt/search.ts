/**
 * Runs rounds of trials until the caller stops or the budget ends. A guided search chooses each
 * round from the coverage of the earlier ones; otherwise each trial is a new seed. The trials do
 * not depend on the number of workers.
 */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import { type Candidate, Hunt, roundSize } from '../../harness/search/hunt/hunt.ts';
import type { Budget } from '../budget.ts';
import { Replays } from '../run/replays.ts';
import { searchRulesOf } from '../systems.ts';
import type { NamedRequest, TrialResponse, TrialRunner } from '../trial/request.ts';
import { runSweep } from '../trial/sweep.ts';
import type { DescribedScenario } from '../workers/described.ts';

/** The scenarios of a hunt that names none. */
export const usualSearch = ['swarm'];

const facts = ['plan', 'features', 'reached', 'decidingBugs'] as const;

export type Found = TrialResponse<(typeof facts)[number]> & { readonly candidate: Candidate };

export interface Search {
  readonly runner: TrialRunner;
  readonly scenarios: readonly Pick<DescribedScenario, 'name' | 'file'>[];
  readonly seed: number;
  readonly budget: Budget;
  readonly isGuided: boolean;
  /** The plans with which a guided search begins. */
  readonly corpus: readonly BasePlan[];
  /** Read again for each round. */
  readonly shadowBugs?: ReadonlySet<string>;
  readonly interrupted: AbortSignal;
  /** Called after each trial. False ends the search, even in the middle of a round. */
  allowsTrialAfter?(found: Found): boolean;
  /** Receives the trials of each round in order. True ends the search. */
  onRound(round: readonly Found[], search: Hunt): boolean | Promise<boolean>;
  /** Called for a trial that threw or lost its worker. */
  onError(candidate: Candidate, error: Error): void;
}

/** Returns how many trials ran. */
export async function runSearch(search: Search): Promise<number> {
  const { budget, isGuided, interrupted, scenarios, seed } = search;
  const names = scenarios.map(({ name }) => name);
  const hunt = new Hunt(searchRulesOf, names, seed, search.corpus);
  const startedMs = performance.now();
  const replays = new Replays();
  let done = 0;
  while (done < budget.trials && performance.now() - startedMs < budget.wallMs) {
    const size = Math.min(roundSize, budget.trials - done);
    const round = (isGuided ? hunt.round() : hunt.seeds(roundSize)).slice(0, size);
    const { results, isLast } = await runRound(search, round, replays);
    if (interrupted.aborted) return done;
    if (isGuided) {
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

async function runRound(
  search: Search,
  round: readonly Candidate[],
  replays: Replays,
): Promise<{ results: Found[]; isLast: boolean }> {
  const { runner, interrupted, scenarios, shadowBugs } = search;
  const common = { facts, ...(shadowBugs && { shadowBugs: [...shadowBugs] }) };
  const requests = round.map(({ scenario: name, seed, plan }): NamedRequest => {
    const { file } = scenarios.find((one) => one.name === name)!;
    return { ...common, scenario: file, name, seed, plan, options: { until: 'anything' } };
  });
  const results: Found[] = [];
  let isLast = false;
  await runSweep({
    runner,
    interrupted,
    requests: replays.advise(requests, 0),
    stopped: () => isLast,
    onResponse(response, index) {
      replays.add(response);
      results[index] = { ...response, candidate: round[index]! } as Found;
      isLast ||= search.allowsTrialAfter?.(results[index]) === false;
    },
    onError: (error, index) => search.onError(round[index]!, error),
  });
  return { results: results.filter((one) => one !== undefined), isLast };
}
