/** The trials of a sweep, in the order in which they are given out. */
import { join } from 'node:path';
import { isOfShard } from '../seeds.ts';
import type { DescribedScenario } from '../workers/described.ts';
import type { Job } from '../workers/job.ts';
import type { Settings } from './settings.ts';

/** A scenario and the seeds it runs on; null: 1, 2, 3 and so on without an end. */
export interface Extent {
  readonly scenario: DescribedScenario;
  readonly seeds: readonly string[] | null;
}

export const idOfJob = (scenario: string, seed: string): string => `${scenario}/${seed}`;

/** Those of this sweep's shard. */
export function extentsOf(
  scenarios: readonly DescribedScenario[],
  { seeds, namesSeeds, shard }: Pick<Settings, 'seeds' | 'namesSeeds' | 'shard'>,
): Extent[] {
  const ofShard = (all: readonly string[]): readonly string[] =>
    shard === null ? all : all.filter((seed) => isOfShard(seed, shard));
  return scenarios.map((scenario) => {
    // A regression failed under one seed: others are run where they are named.
    const own = scenario.seed === null || namesSeeds ? seeds : [scenario.seed];
    return { scenario, seeds: own === null ? null : ofShard(own) };
  });
}

/** Null where there is no end. */
export function countOf(extents: readonly Extent[]): number | null {
  const counts = extents.map(({ seeds }) => seeds?.length ?? Number.POSITIVE_INFINITY);
  const count = counts.reduce((sum, one) => sum + one, 0);
  return Number.isFinite(count) ? count : null;
}

/**
 * Scenario by scenario; where there is no end, seed by seed; as many as the budget has. `done`:
 * what a sweep that is resumed has done. `bailed`: the scenarios that get no further trial.
 */
export function* jobsOf(
  extents: readonly Extent[],
  settings: Settings,
  done: ReadonlySet<string>,
  bailed: ReadonlySet<string> = new Set(),
): Generator<Job> {
  let left = settings.budget.trials;
  for (const [scenario, seed] of trialsOf(extents, settings)) {
    if (done.has(idOfJob(scenario.name, seed)) || bailed.has(scenario.name)) continue;
    if (left-- <= 0) return;
    yield jobOf(scenario, seed, settings);
  }
}

type Trial = readonly [DescribedScenario, string];

function* trialsOf(extents: readonly Extent[], { shard }: Settings): Generator<Trial> {
  for (const { scenario, seeds } of extents) {
    for (const seed of seeds ?? []) yield [scenario, seed];
  }
  const endless = extents.filter(({ seeds }) => seeds === null);
  for (let number = 1; endless.length > 0; number++) {
    const seed = String(number);
    if (shard !== null && !isOfShard(seed, shard)) continue;
    for (const { scenario } of endless) yield [scenario, seed];
  }
}

function jobOf(
  { file, name }: DescribedScenario,
  seed: string,
  { directory, keeps, counts, verifies, kafka }: Settings,
): Job {
  const digestsFile = verifies ? join(directory, `.${name}-${seed}.digests`) : null;
  return {
    scenario: file,
    name,
    seed,
    outputDirectory: directory,
    counts,
    keeps,
    digestsFile,
    kafka,
  };
}
