/** Decides when the coverage of a hunt has stopped growing. */
import type { Facts } from '../trial/facts.ts';

const leastQuietTrials = 32;

export class Stability {
  readonly #seen = new Set<string>();
  #trials = 0;
  #grewAt = 0;

  /** If a trial has branches of the user's code, the cluster's features do not count. */
  add(features: Facts['features']): void {
    const before = this.#seen.size;
    const reached = features.flatMap(([name, count]) => (count > 0 ? [name] : []));
    const own = reached.filter((name) => /^(branch|recovery|sometimes) /.test(name));
    const hasCode = own.some((name) => !name.startsWith('sometimes'));
    for (const name of hasCode ? own : reached) this.#seen.add(name);
    this.#trials++;
    if (this.#seen.size > before) this.#grewAt = this.#trials;
  }

  get quietTrials(): number {
    return this.#trials - this.#grewAt;
  }

  /** The later the last growth, the rarer the next, so the wait grows with it. */
  get isStable(): boolean {
    return this.quietTrials >= Math.max(leastQuietTrials, this.#grewAt);
  }
}
