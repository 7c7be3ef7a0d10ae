/**
 * Exhibits, searched for blind and all at once. The search runs under the right rules, so that no
 * exhibit can guide it; each of its trials runs again under those exhibits that would have decided
 * something otherwise in it, until one fails.
 */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import { type Found, runSearch } from '../hunt/search.ts';
import type { DescribedScenario } from '../workers/described.ts';
import type { Workers } from '../workers/workers.ts';
import { share } from '../workers/workers.ts';
import { type Fate, isKnown } from './findings.ts';

export interface BlindSearch {
  readonly workers: Workers;
  readonly scenarios: readonly DescribedScenario[];
  readonly corpus: readonly BasePlan[];
  readonly seed: number;
  /** At most so many. */
  readonly trials: number;
  readonly interrupted: AbortSignal;
}

/** Who keeps what a search finds. */
export interface Finder {
  /** How far each exhibit has come, by its id; told after each round. */
  onFates(fates: ReadonlyMap<string, Fate>): void;
  onFound(id: string, fate: Fate, plan: BasePlan): void;
  /** It fails by the right rules, and counts for no exhibit. */
  onAlarm(trial: Found): void;
}

/** `known`: how far each has come before. */
export async function searchFor(
  known: ReadonlyMap<string, Fate>,
  hunts: boolean,
  search: BlindSearch,
  finder: Finder,
): Promise<void> {
  const { trials, workers } = search;
  const fates = new Map(known);
  const open = new Set([...known.keys()].filter((id) => !isKnown(known.get(id)!, trials)));
  if (open.size === 0) return;
  await runSearch({
    ...search,
    hunts,
    beside: open,
    budget: { trials, wallMs: Infinity },
    async onRound(round) {
      for (const trial of round) if (trial.record.verdict === 'fail') finder.onAlarm(trial);
      await share(workers, [...open], async (id, worker) => {
        for (const trial of round) {
          const fate = await fateAfter(trial, id, fates.get(id)!, { ...search, worker });
          fates.set(id, fate);
          if (fate.trial === null) continue;
          open.delete(id);
          return finder.onFound(id, fate, trial.plan);
        }
      });
      finder.onFates(fates);
      return open.size === 0;
    },
    onTrouble: ({ scenario, seed }, { message }) => complain(`${scenario} ${seed}`, message),
  });
}

/** Throws where the search is interrupted. */
async function fateAfter(
  { candidate, dissenting, plan, record: right }: Found,
  id: string,
  before: Fate,
  { scenarios, workers, worker, interrupted }: BlindSearch & { readonly worker: number },
): Promise<Fate> {
  const { number, scenario, seed } = candidate;
  if (number <= before.trials) return before;
  const passed = { ...before, trials: number, wallMs: before.wallMs + right.wallMs };
  if (right.verdict === 'fail' || !dissenting.includes(id)) return passed;
  const { file } = scenarios.find(({ name }) => name === scenario)!;
  const job = { scenario: file, name: scenario, seed, plan, bug: id };
  try {
    const { verdict, violations, wallMs } = (await workers.ask(worker, 'search', job)).record;
    const fate = { ...passed, decided: before.decided + 1, wallMs: before.wallMs + wallMs };
    if (verdict !== 'fail') return fate;
    const property = violations[0]?.property ?? null;
    return { ...fate, trial: number, property, seed, scenario, varied: candidate.plan !== null };
  } catch (error) {
    if (interrupted.aborted) throw error;
    complain(`${scenario} ${seed} under ${id}`, (error as Error).message);
    return passed;
  }
}

const complain = (trial: string, message: string): void =>
  void process.stderr.write(`${trial}: ${message}\n`);
