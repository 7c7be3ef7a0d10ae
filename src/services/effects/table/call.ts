/** A request of a service to a database, a cache or an HTTP server, in one shape. */

import type { Micros } from '../../../base/ids.ts';
import type { EventOrigin } from '../../observed/effects.ts';
import type { StoryStep } from '../../story/steps.ts';
import type { Story } from '../../story/story.ts';

/** `undone`: by a rollback or a crash. `unknown`: it has no reply, or its transaction is open. */
export type Outcome = 'kept' | 'rejected' | 'undone' | 'unknown';

export interface Call {
  readonly origin: EventOrigin;
  /** How the server knows its connection. */
  readonly peer?: string | undefined;
  /** Equal for calls that do the same for different records, such as `INSERT orders`. */
  readonly operation: string;
  /** A call belongs to the records whose ids are in `request` or `reply`. */
  readonly request: string;
  /** Null if none arrived. Each row of a table is one line, with tabs between its values. */
  readonly reply: string | null;
  readonly doneUs: Micros;
  /** It got an error or no reply. */
  readonly isFailed: boolean;
  readonly isWrite: boolean;
  /** It can store data although it looks like a read, as a SELECT that calls a function does. */
  readonly mayWrite?: boolean;
  /** It is part of a transaction that has not been committed. */
  readonly isUncommitted?: boolean;
  /** When a rollback undid it. */
  readonly rolledBackUs?: Micros | undefined;
  /** The table or collection that it is to change. One that matched no row has done its part. */
  readonly change?: { readonly to: string; readonly outcome: Outcome } | undefined;
  /** The table or queue to which it added something. */
  readonly addsTo?: string | undefined;
  readonly access?: Access | undefined;
  tell(story: Story, id: string): StoryStep;
  /** For one with `addsTo`: adds how a reader passed it before its commit, if that happened. */
  tellOvertaking?(story: Story, id: string): StoryStep | undefined;
  /** Adds the response of the service that accepted it. */
  tellResponse?(story: Story, id: string): StoryStep;
}

/** The data that a call reads or writes. */
export interface Access {
  /** A table, a collection or a key. */
  readonly place: string;
  /** The values that it names. Without any, it concerns the whole place. */
  readonly values: readonly string[];
  /** It sees what was written until then. */
  readonly snapshotUs: Micros;
  /** Others see its write from then on. */
  readonly visibleUs: Micros;
}
