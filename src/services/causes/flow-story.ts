/** The story of a violation of a flow. No verdict depends on it. */

import { oncePer } from '../context/end.ts';
import type { FlowCase } from '../journey/effects.ts';
import { handlingsOf } from '../observed/handlings.ts';
import type { Story } from '../story/story.ts';

export interface FlowStory<Cause extends string> {
  readonly story: Story;
  readonly service: string;
  readonly cause: Cause;
}

/** The case with `usesCode` set, if any instrumented process has recorded a handling. */
export const withCode = oncePer(
  (given: FlowCase): FlowCase =>
    given.context.processes.all.some((one) => handlingsOf(one).length > 0)
      ? { ...given, usesCode: true }
      : given,
);
