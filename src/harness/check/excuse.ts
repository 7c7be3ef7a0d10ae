/**
 * A named rule that explains an anomaly by something that had already happened. A check detects the
 * anomaly first and then reports it with `excusedBy`, so the result counts it.
 */
export interface Excuse {
  readonly name: string;
  /** Why the anomaly is not a violation, in one sentence. */
  readonly reason: string;
  /** The place and time span that it covers, in one sentence. */
  readonly scope: string;
}

export const isExcuse = (given: unknown): given is Excuse =>
  typeof (given as Excuse | null)?.reason === 'string' &&
  typeof (given as Excuse).scope === 'string';
