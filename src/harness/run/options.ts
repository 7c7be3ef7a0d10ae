/** How one trial is run. */

import type { Micros } from '../../base/ids.ts';
import type { TraceSink } from '../../sim/trace.ts';
import type { BaseFault } from '../faults/fields.ts';
import type { BasePlan } from '../scenario/plan.ts';
import type { BaseCoverage } from '../search/coverage/coverage.ts';
import type { PhaseName } from '../trace/record.ts';

/** What a running trial is doing, for progress lines. */
export interface Stage {
  readonly scenario: string;
  readonly purpose: string;
  readonly phase: PhaseName;
  readonly backlog: Backlog | undefined;
  /** The machine of the latest event. */
  readonly machine?: string | undefined;
}

/** The inputs that a consumer has yet to handle. */
export interface Backlog {
  readonly of: string;
  readonly records: number;
}

/** Called when a trial starts. Only `end` affects the trial, which then throws `reason`. */
export type Watch = (now: () => Micros, end: (reason: Error) => void, stage?: () => Stage) => void;

export interface TrialOptions {
  /** A saved or edited plan in place of the seed's own. */
  readonly plan?: BasePlan | null;
  /** Is told every event and what follows from it. */
  readonly trace?: TraceSink | null;
  readonly watch?: Watch | undefined;
  /** What this run is for, such as `the baseline`. */
  readonly purpose?: string;
  /**
   * Ends the trial as soon as this property is found broken, with what is known by then;
   * `anything`: as soon as any is that the scenario's clients may not break, and its cause could be
   * seen.
   */
  readonly until?: string | null;
  /**
   * Stops waiting for a missing output once the services are silent. A service may only be slow, so
   * a failure must be confirmed by a trial without this option.
   */
  readonly shortWait?: boolean;
  /**
   * Another future: the same up to a moment, at which all faults end for good. From there on the
   * world's chance is that of this seed.
   */
  readonly future?: { readonly fromUs: Micros; readonly seed: string } | null;
  /** Injects faults by hand while chaos lasts, and says when chaos is over. */
  readonly hand?: Hand | null;
  /** Whether a gap makes the trial inconclusive. Default: the scenario's `complete`. */
  readonly complete?: boolean | undefined;
  /** Keeps the digest after each event, for comparing two runs. */
  readonly recordDigests?: boolean;
  /** Without `recordDigests`, keeps the digests of this many first events. */
  readonly keptDigests?: number;
  /** Is told what the trial reaches; without it marks cost next to nothing. */
  readonly coverage?: BaseCoverage | null;
}

/** What is done next: time goes on to `atMs` of chaos, then a fault hits, or none. */
export interface Move {
  readonly atMs: number;
  readonly inject: BaseFault | null;
}

export interface Hand {
  /** Null: chaos is over. `problem`: why the last fault was refused; null when it was not. */
  next(problem: string | null): Promise<Move | null>;
}
