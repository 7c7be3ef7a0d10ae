/** The step-by-step explanation (story) of a flow's violation. It never affects pass or fail. */

import { oncePer } from '../context/end.ts';
import type { FlowCase } from '../journey/effects.ts';
import { handlingsOf } from '../observed/handlings.ts';
import type { Story } from '../story/story.ts';

export interface FlowStory<Cause extends string> {
  readonly story: Story;
  readonly service: string;
  readonly cause: Cause;
}

/**
 * Returns the flow's data with `usesCode` turned on, so that explanations can use the handler runs
 * that code instrumentation recorded. Returns it unchanged if no process recorded any.
 */
export const withCode = oncePer(
  (given: FlowCase): FlowCase =>
    given.context.processes.all.some((one) => handlingsOf(one).length > 0)
      ? { ...given, usesCode: true }
      : given,
);
