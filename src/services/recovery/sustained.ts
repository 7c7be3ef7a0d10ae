/**
 * One late output, commit or write may only finish work from before a fault. It does not show that
 * a service works again. Progress that goes on for a while does.
 */

import type { Micros } from '../../base/ids.ts';
import { secondsToMicros } from '../../base/time.ts';

export const sustainedUs = secondsToMicros(5);

/** `timesUs` are the moments of progress, in any order. */
export function isSustained(timesUs: readonly Micros[], forUs: Micros = sustainedUs): boolean {
  const firstUs = timesUs.reduce((least, one) => Math.min(least, one), Infinity);
  return timesUs.some((one) => one > firstUs + forUs);
}
