/** How one trial is run. */

import type { Micros } from '../../base/ids.ts';
import type { TraceSink } from '../../sim/trace.ts';
import type { BaseFault } from '../faults/fields.ts';
import type { BasePlan } from '../scenario/plan.ts';
import type { BaseCoverage } from '../search/coverage/coverage.ts';

export interface TrialOptions {
  /** A saved or edited plan in place of the seed's own. */
  readonly plan?: BasePlan | null;
  /** Is told every event and what follows from it. */
  readonly trace?: TraceSink | null;
  /** Is given a way to ask for virtual time while the trial runs, and one to end it by throwing. */
  readonly watch?: ((now: () => Micros, end: (reason: Error) => void) => void) | undefined;
  /**
   * Ends the trial as soon as this property is found broken, with what is known by then; `anything`:
   * as soon as any is that the scenario's clients may not break, and its cause could be seen.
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
  /** Strikes by hand while chaos lasts, and says when that is over. */
  readonly hand?: Hand | null;
  /** If true, a gap makes the trial inconclusive, whatever the scenario's `complete` is. */
  readonly complete?: boolean | undefined;
  /** Keeps the digest after each event, for comparing two runs. */
  readonly recordDigests?: boolean;
  /** Without `recordDigests`, keeps the digests of this many first events. */
  readonly keptDigests?: number;
  /** Is told what the trial reaches; without it marks cost next to nothing. */
  readonly coverage?: BaseCoverage | null;
}

/** What is done next: time goes on to `atMs` of chaos, then a fault strikes, or none. */
export interface Move {
  readonly atMs: number;
  readonly strike: BaseFault | null;
}

export interface Hand {
  /** Null: chaos is over. `problem`: why the last strike was refused; null when it was not. */
  next(problem: string | null): Promise<Move | null>;
}
