/**
 * What is reached: one line where something rare and dangerous happens, so that tests and sweeps
 * can ask whether it was. Nobody counts outside a trial; then each costs a comparison.
 */

/** Marks of the code, and what a user's own modules hope to see. */
export type ReachedSort = 'mark' | 'sometimes';

export type CountReached = (sort: ReachedSort, name: string) => void;

/** Where a property was exercised. The system decides from this whether it is guaranteed there. */
export type RiskPlace = object;

export interface RiskCounter {
  risk(property: { readonly name: string }, place: RiskPlace | undefined): void;
  mark(name: string): void;
  skip?(property: { readonly name: string }, excuse: string): void;
}

let count: CountReached | null = null;
let risks: RiskCounter | null = null;

/** Says that this was reached. `name` is one of the marks listed in `kafka/marks.ts`. */
export function mark(name: string): void {
  if (count !== null) count('mark', name);
  if (risks !== null) risks.mark(name);
}

/**
 * Records that a property was exercised: it could have been violated just now. Give `place` if its
 * guarantee depends on the partition, producer or group.
 */
export function atRisk(property: { readonly name: string }, place?: RiskPlace): void {
  if (risks !== null) risks.risk(property, place);
}

/**
 * Records that a check could not decide one case of a property. If it can decide, it reports the
 * anomaly with `excusedBy` instead.
 */
export function skipped(
  property: { readonly name: string },
  excuse: { readonly name: string; readonly reason: string; readonly scope: string },
): void {
  risks?.skip?.(property, excuse.name);
}

/** A world calls this whenever it resumes, so trials that run concurrently count separately. */
export function countRisksIn(counter: RiskCounter | null): void {
  risks = counter;
}

/**
 * Records that a situation was reached. List the name under the scenario's `sometimes`, and
 * `--coverage` reports it if no trial of a sweep reached it.
 */
export function sometimes(name: string): void {
  if (count !== null) count('sometimes', name);
}

/** Has it counted from now on; returns what ends it. Trials of one process run one at a time. */
export function countReached(counter: CountReached): () => void {
  count = counter;
  return () => {
    if (count === counter) count = null;
  };
}
