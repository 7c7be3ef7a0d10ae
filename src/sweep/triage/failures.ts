/** The failures of a sweep, by what they are recognised by. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { RunRecord } from '../../kafka-suite/run/result.ts';
import type { Signature } from '../../kafka-suite/search/shrink/signature.ts';
import { compareSeeds } from '../seeds.ts';
import type { JobResult } from '../workers/job.ts';

interface FailedSeed {
  readonly seed: string;
  /** Every property that its trial violated. */
  readonly violated: readonly string[];
}

/** Seeds that fail alike. */
export interface Alike {
  readonly scenario: string;
  readonly signature: Signature;
  readonly seeds: readonly FailedSeed[];
  /** Of the lowest seed. */
  readonly record: RunRecord;
  readonly plan: BasePlan;
}

export class Failures {
  readonly #kinds = new Map<string, Alike & { readonly seeds: FailedSeed[] }>();

  /** True where it is the first of its kind. */
  add({ record, failure }: Pick<JobResult, 'record' | 'failure'>): boolean {
    if (failure === null) return false;
    const { scenario, seed } = record;
    const { plan, signature } = failure;
    const key = keyOf(scenario, signature);
    const known = this.#kinds.get(key);
    const seeds = known?.seeds ?? [];
    seeds.push({ seed, violated: [...new Set(record.violations.map(({ property }) => property))] });
    const isFirst = known === undefined || compareSeeds(seed, known.record.seed) < 0;
    this.#kinds.set(
      key,
      isFirst ? { scenario, signature, seeds, record, plan } : { ...known, seeds },
    );
    return known === undefined;
  }

  get all(): readonly Alike[] {
    return [...this.#kinds.values()];
  }
}

export const keyOf = (scenario: string, { property, shape }: Signature): string =>
  JSON.stringify([scenario, property, shape]);
