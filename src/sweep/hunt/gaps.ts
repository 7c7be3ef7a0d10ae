/** Which gaps make a whole hunt inconclusive. */

import { faultWithoutEffect } from '../../harness/run/gaps.ts';
import type { BaseResult } from '../../harness/run/result.ts';

/** A hunt adds faults that can keep a scripted fault from acting, so that gap alone is normal. */
export const leavesHuntIncomplete = ({ incomplete, gaps = [] }: BaseResult): boolean =>
  incomplete === true &&
  gaps.some(({ name, accepted }) => !accepted && name !== faultWithoutEffect);
