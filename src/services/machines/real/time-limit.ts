/**
 * The time limit for a scenario's `read` or `ready` callback. The virtual time that Ordeal adds to
 * each of the callback's network round trips does not count against it.
 */

import type { Micros } from '../../../base/ids.ts';
import { secondsToMicros } from '../../../base/time.ts';
import type { ServiceTrial } from '../trial.ts';

/**
 * The most that a time limit is extended to make up for the delay that Ordeal adds to round trips.
 * It covers 30,000 of them. Without this cap, an endless callback would never time out.
 */
const mostOverheadUs = secondsToMicros(300);

/** Starts the limit, and returns a function that says whether time is left. */
export function timeLimit(
  { world, commands }: Pick<ServiceTrial, 'world' | 'commands'>,
  limitUs: Micros,
): () => boolean {
  const overheadUs = (): Micros => commands?.outsideOverheadUs ?? 0;
  const [deadlineUs, beforeUs] = [world.now + limitUs, overheadUs()];
  return () => world.now < deadlineUs + Math.min(overheadUs() - beforeUs, mostOverheadUs);
}
