/** Decides what explains a missed deadline of a node. */
import type { Micros } from '../../../base/ids.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import type { Moment } from '../../model/node-time.ts';
import { processHeldUp, slowClock } from './excuses.ts';

/** Allowed beyond every deadline, for the events between a cause and its effect. */
export const graceUs: Micros = 20_000;

/** Why a process took more than `limitUs` between two moments; null if nothing explains it. */
export function whyLate(from: Moment, to: Moment, limitUs: Micros): Excuse | null {
  const runningUs = to.atUs - from.atUs - (to.heldUs - from.heldUs);
  if (runningUs <= limitUs) return processHeldUp;
  return runningUs * to.slowestRate <= limitUs ? slowClock : null;
}
