/** The failures of a sweep, by what they are recognised by. */

import type { RunRecord } from '../../trial/run/result.ts';
import type { Signature } from '../../trial/search/shrink/signature.ts';
import { compareSeeds } from '../seeds.ts';
import type { Failure } from '../trial/facts.ts';
import type { TrialResponse } from '../trial/request.ts';

interface FailedSeed {
  readonly seed: string;
  /** Every property that its trial violated. */
  readonly violated: readonly string[];
  readonly subjects: readonly string[];
  /** Whether a loss ended its chaos, so that its later faults are untested. */
  readonly hasEndedEarly: boolean;
}

/** Seeds that fail alike. */
export interface Alike extends Failure {
  readonly scenario: string;
  readonly seeds: readonly FailedSeed[];
  /** The lowest seed. */
  readonly first: string;
  /** The simplest trial, to which `plan` belongs. */
  readonly record: RunRecord;
}

export class Failures {
  readonly #kinds = new Map<string, Alike & { readonly seeds: FailedSeed[] }>();

  /** True where it is the first of its kind. */
  add({ record, failure }: Pick<TrialResponse, 'record' | 'failure'>): boolean {
    if (failure === null) return false;
    const { scenario, seed } = record;
    const key = keyOf(scenario, failure.signature);
    const known = this.#kinds.get(key);
    const seeds = known?.seeds ?? [];
    seeds.push({
      seed,
      violated: [...new Set(record.violations.map(({ property }) => property))],
      subjects: subjectsOf(record),
      hasEndedEarly: record.chaosEndedAt !== undefined,
    });
    const first = known && compareSeeds(known.first, seed) < 0 ? known.first : seed;
    const simplest = known && !isSimpler(record, known.record) ? known : { ...failure, record };
    this.#kinds.set(key, { ...simplest, scenario, seeds, first });
    return known === undefined;
  }

  get all(): readonly Alike[] {
    return [...this.#kinds.values()];
  }
}

const isSimpler = (one: RunRecord, other: RunRecord): boolean =>
  (faultsBefore(one) - faultsBefore(other) || compareSeeds(one.seed, other.seed)) < 0;

/** The number of faults that took effect before the first violation. */
const faultsBefore = ({ faults, violations }: RunRecord): number =>
  faults.filter(({ tookEffect, at }) => tookEffect && at <= (violations[0]?.at ?? 0)).length;

export const keyOf = (scenario: string, { property, shape }: Signature): string =>
  JSON.stringify([scenario, property, shape]);

/** What services violated, such as `flow-order in orders -> payments`. */
export const subjectsOf = ({ violations }: RunRecord): string[] =>
  violations.flatMap(({ property, about: { service, flow = service }, evidence }) =>
    evidence[0]?.is === 'service' ? `${property} in ${flow}` : [],
  );
