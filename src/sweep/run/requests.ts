/** Turns the scenarios and seeds of `ordeal run` into trial requests. */
import { join } from 'node:path';
import { runKey } from '../../report/reporter.ts';
import { runFolder } from '../results/output.ts';
import { isOfShard, seedsOf } from '../seeds.ts';
import type { NamedRequest } from '../trial/request.ts';
import type { DescribedScenario } from '../workers/described.ts';
import type { Settings } from './settings.ts';

/** A scenario and its seeds. Null means 1, 2, 3 and so on, until the budget ends. */
export interface Selection {
  readonly scenario: DescribedScenario;
  readonly seeds: readonly string[] | null;
}

/** Selects the seeds of this shard. */
export function selectionsOf(
  scenarios: readonly DescribedScenario[],
  settings: Pick<Settings, 'seeds' | 'namesSeeds' | 'hasDefaultSeeds' | 'shard'>,
): Selection[] {
  const { namesSeeds, hasDefaultSeeds, shard } = settings;
  const ofShard = (all: readonly string[]): readonly string[] =>
    shard === null ? all : all.filter((seed) => isOfShard(seed, shard));
  return scenarios.map((scenario) => {
    const seeds =
      hasDefaultSeeds && scenario.hasServices ? seedsOf({ runs: '10' }) : settings.seeds;
    // A regression runs the seed with which it failed, unless the user names seeds.
    const own = scenario.seed === null || namesSeeds ? seeds : [scenario.seed];
    return { scenario, seeds: own === null ? null : ofShard(own) };
  });
}

/** The number of trials; null if only the budget limits it. */
export function countOf(selections: readonly Selection[]): number | null {
  const count = selections.reduce((sum, { seeds }) => sum + (seeds?.length ?? Infinity), 0);
  return Number.isFinite(count) ? count : null;
}

/**
 * `done` has the `runKey` of each trial that a resumed sweep has already run. `bailed` has the
 * scenarios that get no further trial. `muted` has those with a muted failure.
 */
export function* requestsOf(
  selections: readonly Selection[],
  settings: Settings,
  done: ReadonlySet<string>,
  bailed: ReadonlySet<string> = new Set(),
  muted: ReadonlySet<string> = new Set(),
): Generator<NamedRequest> {
  const { directory, keeps, counts, verifies, kafka, bug, strict, complete } = settings;
  let left = settings.budget.trials;
  for (const [{ file, name }, seed] of trialsOf(selections, settings)) {
    if (done.has(runKey({ scenario: name, seed })) || bailed.has(name)) continue;
    if (left-- <= 0) return;
    const digests = verifies ? join(directory, `.${name}-${seed}.digests`) : undefined;
    yield {
      scenario: file,
      name,
      seed,
      kafka,
      ...(bug !== null && { bug }),
      ...(strict && { strict }),
      ...(complete !== undefined && { complete }),
      ...(muted.has(name) && { runsInFull: true }),
      locates: true,
      announces: true,
      facts: counts ? ['reads', 'reached'] : ['reads'],
      files: { folder: runFolder(directory, name, seed), keeps, digests },
    };
  }
}

/** Listed seeds run scenario by scenario. Unlimited scenarios then take turns, seed by seed. */
function* trialsOf(
  selections: readonly Selection[],
  { shard }: Settings,
): Generator<readonly [DescribedScenario, string]> {
  for (const { scenario, seeds } of selections) {
    for (const seed of seeds ?? []) yield [scenario, seed];
  }
  const unlimited = selections.filter(({ seeds }) => seeds === null);
  for (let number = 1; unlimited.length > 0; number++) {
    const seed = String(number);
    if (shard !== null && !isOfShard(seed, shard)) continue;
    for (const { scenario } of unlimited) yield [scenario, seed];
  }
}
