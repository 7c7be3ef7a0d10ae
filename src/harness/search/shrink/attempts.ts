/** What the passes of a shrink work with: plans that were tried, and a way to try others. */
import type { Plan } from '../../../kafka-suite/config/plan.ts';
import type { ScriptedRecord } from '../../../kafka-suite/config/workload.ts';
import type { TrialResult } from '../../run/result.ts';

export interface Timing {
  /** Virtual milliseconds at which chaos began. */
  readonly chaosAtMs: number;
  /** From then until it broke. */
  readonly brokeAtMs: number;
}

/** A plan that breaks what it is about, and what came of it. */
export interface Failing extends Timing {
  readonly plan: Plan;
  readonly result: TrialResult;
  /** All that its producers sent. */
  readonly sent: readonly ScriptedRecord[];
}

export interface Attempts {
  /**
   * The first of these plans that still breaks the same property in the same way; null where none
   * does, or no run is left.
   */
  first(candidates: readonly Plan[]): Promise<Failing | null>;
}

/** Makes a failing plan smaller; gives back the same where it cannot. */
export type Pass = (failing: Failing, attempts: Attempts) => Promise<Failing>;

/** Plans that are smaller in one respect, the smallest first. */
export type Change = (plan: Plan) => readonly Plan[];

/** What can be made smaller of a plan. */
export type ChangesOf = (plan: Plan) => readonly Change[];

/** Makes each of these changes as far as it goes. */
export const each =
  (changesOf: ChangesOf): Pass =>
  async (failing, attempts) => {
    let best = failing;
    for (const change of changesOf(failing.plan))
      best = (await attempts.first(change(best.plan))) ?? best;
    return best;
  };
