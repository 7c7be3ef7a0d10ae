/** The story of a violation of a flow. No verdict depends on it. */

import { handlingsOf } from '../../effects/handlings.ts';
import { oncePer } from '../../flow/end.ts';
import type { FlowCase } from '../journey/effects.ts';
import type { Story } from '../story.ts';

export interface FlowStory<Cause extends string> {
  readonly story: Story;
  readonly service: string;
  readonly cause: Cause;
}

/** The case with what instrumented code has recorded, if any has. */
export const withCode = oncePer(
  (given: FlowCase): FlowCase =>
    given.context.processes.all.some((one) => handlingsOf(one).length > 0)
      ? { ...given, usesCode: true }
      : given,
);
