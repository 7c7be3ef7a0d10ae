import type { BaseResult } from './result.ts';

export interface VerdictInput {
  readonly violations: readonly { readonly property: string }[];
  /** The property that must be violated, and those that may be. */
  readonly expected: string | null;
  readonly mayBreak: readonly string[];
  /** Why the trial did not finish or a check did not run; null if all did. */
  readonly reason: string | null;
  /** Why the checks saw too little; null if they saw enough. */
  readonly whyUnchecked: string | null;
  readonly labelOf: (property: string) => string;
}

/** The verdict of a finished trial, with a reason if the violations do not explain it. */
export function verdictOf(trial: VerdictInput): Pick<BaseResult, 'verdict' | 'reason'> {
  const { violations, expected, mayBreak, reason, whyUnchecked, labelOf } = trial;
  const unexpected = violations.find(
    ({ property }) => property !== expected && !mayBreak.includes(property),
  );
  if (unexpected !== undefined) {
    const why =
      expected &&
      `${labelOf(unexpected.property)} was violated, but only ${labelOf(expected)} is expected`;
    return { verdict: 'fail', reason: why };
  }
  if (reason !== null) return { verdict: 'inconclusive', reason };
  // The expected violation is proof enough, however little else happened.
  if (violations.some(({ property }) => property === expected))
    return { verdict: 'pass', reason: null };
  if (whyUnchecked !== null) return { verdict: 'inconclusive', reason: whyUnchecked };
  if (expected === null) return { verdict: 'pass', reason: null };
  const why = `expected a violation of ${labelOf(expected)}, but there was none`;
  return { verdict: 'fail', reason: why };
}
