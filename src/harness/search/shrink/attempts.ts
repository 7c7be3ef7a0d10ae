/** What the passes of a shrink work with: plans that were tried, and a way to try others. */
import type { BaseResult } from '../../run/result.ts';
import type { BasePlan } from '../../scenario/plan.ts';

export interface Timing {
  /** Virtual milliseconds at which chaos began. */
  readonly chaosAtMs: number;
  /** From then until it broke. */
  readonly brokeAtMs: number;
}

/** A plan that violates the property, and its result. */
export interface Failing<P = BasePlan> extends Timing {
  readonly plan: P;
  readonly result: BaseResult;
  /** What its clients sent, in the form that the system's passes expect. */
  readonly sent: readonly unknown[];
}

export interface Attempts<P = BasePlan> {
  /**
   * The first of these plans that still violates the same property in the same way; null if none
   * does, or no run is left.
   */
  first(candidates: readonly P[]): Promise<Failing<P> | null>;
}

/** Makes a failing plan smaller. Returns the same one if it cannot. */
export type Pass<P = BasePlan> = (
  failing: Failing<P>,
  attempts: Attempts<P>,
) => Promise<Failing<P>>;

export interface NamedPass {
  /** What it reduces, for progress output. */
  readonly about: string;
  readonly pass: Pass;
}

/** Plans that are smaller in one respect, the smallest first. */
export type Change<P = BasePlan> = (plan: P) => readonly P[];

/** What can be made smaller in a plan. */
export type ChangesOf<P = BasePlan> = (plan: P) => readonly Change<P>[];

/** Makes each of these changes as far as it goes. */
export const each =
  <P>(changesOf: ChangesOf<P>): Pass<P> =>
  async (failing, attempts) => {
    let best = failing;
    for (const change of changesOf(failing.plan))
      best = (await attempts.first(change(best.plan))) ?? best;
    return best;
  };
