/** How long Ordeal waits for a service to recover or catch up. See docs/reference/recovery.md. */

import type { Micros } from '../../base/ids.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { usualCatchUpMs } from '../context/machines.ts';

/**
 * The time within which a working service handles one input. A service counts as making progress
 * only if its activity goes on for longer than this.
 */
export const momentUs = secondsToMicros(5);
/** A typical request timeout. It is also the default of Ordeal's HTTP load generator. */
export const timeoutUs = secondsToMicros(30);
/** The longest that a typical service waits between its commits, flushes, polls or retries. */
export const intervalUs = secondsToMicros(60);
/** How long a service may take to catch up if the scenario does not set `catchUpWithinMs`. */
export const usualUs = msToMicros(usualCatchUpMs);
/** The long wait for a service that may still recover. It outlasts usual leases and back-offs. */
export const longUs = secondsToMicros(900);

/**
 * Whether a service kept making progress: the times in `timesUs`, in any order, span more than
 * `forUs`. A single late output, commit or write may only be finishing work from before a fault.
 */
export function isSustained(timesUs: readonly Micros[], forUs: Micros = momentUs): boolean {
  const firstUs = timesUs.reduce((least, one) => Math.min(least, one), Infinity);
  return timesUs.some((one) => one > firstUs + forUs);
}
