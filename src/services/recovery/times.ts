/** The durations of every wait for a service. docs/reference/recovery.md has the rule. */

import type { Micros } from '../../base/ids.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { usualCatchUpMs } from '../context/machines.ts';

/** A working service handles an input within this time. Progress must last longer to count. */
export const momentUs = secondsToMicros(5);
/** The usual timeout of a request. The HTTP load has it too. */
export const timeoutUs = secondsToMicros(30);
/** The longest usual interval of commits, flushes, polls and retries. */
export const intervalUs = secondsToMicros(60);
/** The default of `catchUpWithinMs`. */
export const usualUs = msToMicros(usualCatchUpMs);
/** Longer than the usual leases and back-offs. */
export const longUs = secondsToMicros(900);

/**
 * Whether progress at these times, in any order, went on for longer than `forUs`. One late output,
 * commit or write may only finish work from before a fault.
 */
export function isSustained(timesUs: readonly Micros[], forUs: Micros = momentUs): boolean {
  const firstUs = timesUs.reduce((least, one) => Math.min(least, one), Infinity);
  return timesUs.some((one) => one > firstUs + forUs);
}
