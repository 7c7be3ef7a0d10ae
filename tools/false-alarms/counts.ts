/** By property, how many trials of new `swarm` seeds exercised it, and how many violated it. */
import { readFileSync } from 'node:fs';

export interface Counts {
  /** The first and the last seed of each sweep. */
  readonly seeds: readonly (readonly [number, number])[];
  readonly trials: Readonly<Record<string, number>>;
  readonly alarms: Readonly<Record<string, number>>;
}

type Found = readonly { readonly property: string }[];

/** The fields of a results document that are counted. */
export interface Sweep {
  readonly runs: readonly {
    scenario: string;
    seed: string;
    violations: Found;
    suspicions?: Found;
  }[];
  readonly checked: { readonly exercised: Readonly<Record<string, { readonly trials: number }>> };
}

export const countsFile: URL = new URL('counts.json', import.meta.url);

export const readCounts = (): Counts => JSON.parse(readFileSync(countsFile, 'utf8')) as Counts;

export function withSweep(before: Counts, { runs, checked }: Sweep): Counts {
  const seeds = runs.map(({ seed }) => Number(seed)).sort((a, b) => a - b);
  const [first, last] = [seeds[0]!, seeds.at(-1)!];
  if (runs.some(({ scenario }) => scenario !== 'swarm'))
    throw new Error('Only a sweep of swarm alone can be counted.');
  if (before.seeds.some(([from, to]) => from <= last && first <= to))
    throw new Error(`Some of the seeds ${first}..${last} are counted already. Use new ones.`);
  const [trials, alarms] = [{ ...before.trials }, { ...before.alarms }];
  for (const [name, one] of Object.entries(checked.exercised))
    trials[name] = (trials[name] ?? 0) + one.trials;
  for (const { violations, suspicions = [] } of runs)
    for (const name of new Set([...violations, ...suspicions].map(({ property }) => property)))
      alarms[name] = (alarms[name] ?? 0) + 1;
  return { seeds: [...before.seeds, [first, last]], trials, alarms };
}
