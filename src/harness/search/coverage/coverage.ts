/**
 * What one trial has reached, by sort and name, each with how often. The same trial has reached the
 * same on every runtime.
 */

import { countReached } from '../../../base/mark.ts';
import type { Exercised } from '../../check/ledger.ts';
import type { BaseFaultReport } from '../../faults/executor.ts';
import type { FaultRules } from '../../faults/rules.ts';

/** How often each feature was reached. */
export type Features = ReadonlyMap<string, number>;

/** Plain data, as it goes from a worker to who sums it up. */
export type Reached = readonly (readonly [sort: string, name: string, count: number])[];

/**
 * Sorts by which a hunt knows whether a plan has reached something new, and what one of each is
 * worth: of kinds on targets there are thousands, and most say little of the cluster.
 */
const weights: Readonly<Record<string, number>> = {
  mark: 16,
  risk: 16,
  sometimes: 16,
  error: 8,
  fault: 1,
  order: 2,
  parting: 8,
  decision: 16,
  // The user's code has far fewer features than the cluster, and is what the user tests.
  branch: 64,
  recovery: 128,
};

const guides = Object.keys(weights);

export const weightOf = (feature: string): number =>
  weights[feature.slice(0, feature.indexOf(' '))] ?? 1;

export class BaseCoverage {
  readonly #counts = new Map<string, Map<string, number>>();

  /** Counts marks from now on, until the returned function is called. */
  begin(): () => void {
    return countReached((sort, name) => this.add(sort, name));
  }

  add(sort: string, name: string, times = 1): void {
    let counts = this.#counts.get(sort);
    if (counts === undefined) {
      counts = new Map();
      this.#counts.set(sort, counts);
    }
    counts.set(name, (counts.get(name) ?? 0) + times);
  }

  times(sort: string, name: string): number {
    return this.#counts.get(sort)?.get(name) ?? 0;
  }

  get reached(): Reached {
    return [...this.#counts].flatMap(([sort, counts]) =>
      [...counts].map(([name, count]) => [sort, name, count] as const),
    );
  }

  /** For a hunt. */
  get features(): Features {
    return new Map(
      guides.flatMap((sort) =>
        [...(this.#counts.get(sort) ?? [])]
          .filter(([, n]) => n > 0 || sort === 'sometimes')
          .map(([name, n]) => [`${sort} ${name}`, n] as const),
      ),
    );
  }

  /** Which kinds hit whom, and whether they did anything there. */
  faults(reports: readonly BaseFaultReport[], rules: Pick<FaultRules, 'formOf'>): void {
    for (const { kind, target, tookEffect, skipped } of reports) {
      const form = rules.formOf(target);
      const outcome = skipped !== null ? 'skipped' : tookEffect ? 'affected' : 'missed';
      this.add('fault', `${kind} on ${form}: ${outcome}`);
      if (outcome !== 'affected') continue;
      this.add('kind', kind);
      this.add('target', form);
    }
  }

  points(held: Iterable<readonly [name: string, count: number]>): void {
    for (const [name, count] of held) this.add('point', name, count);
  }

  /** A property counts only where it was also guaranteed. */
  properties(exercised: Readonly<Record<string, Exercised>>): void {
    for (const [name, { guaranteed }] of Object.entries(exercised))
      if (guaranteed > 0) this.add('risk', name, guaranteed);
  }
}
