/** One row of the table of effects: something that a process sent, stored or tried to. */

import type { SentMessage } from '../../context/messaging.ts';
import type { EventOrigin } from '../../observed/effects.ts';
import type { RejectedSend } from '../../observed/processes.ts';
import type { Store, Write } from '../../observed/writes.ts';
import type { StoryStep } from '../../story/steps.ts';
import type { Story } from '../../story/story.ts';
import type { Call, Outcome } from './call.ts';

export type ServiceCall = Call & { readonly server: string; readonly service: string };

export interface EffectRow {
  /** The process, the call chain, and the handlings that tag it. */
  readonly origin: EventOrigin;
  /**
   * Such as `topic payments` or `table orders`. Null for a call that stores nothing, or whose server
   * reports what it stored in rows of its own.
   */
  readonly to: string | null;
  /** What was sent, with its key or path. */
  readonly text: string;
  /** The values of a record's headers. */
  readonly headers?: string;
  readonly outcome: Outcome;
  /** A key, a file or a deletion. Beside another write, it may be a cache, a lock or a log. */
  readonly isSecondary?: boolean;
  /** What its adapter saw. At most one of these is set. */
  readonly message?: SentMessage;
  readonly call?: ServiceCall;
  readonly stored?: { readonly store: Store; readonly write: Write };
  readonly rejection?: RejectedSend;
  /** `label` names its record in the step. The default is the start of its value. */
  tell(story: Story, label?: string): StoryStep | undefined;
}

/** It wrote something, and no crash or rollback has undone that. */
export const isKept = ({ to, outcome }: EffectRow): boolean => to !== null && outcome === 'kept';

/** A write, or any call that failed. */
export const isAttempt = ({ to, outcome }: EffectRow): boolean => to !== null || outcome !== 'kept';
