/** The time limit of a scenario's `read` or `ready`. It excludes Ordeal's round-trip overhead. */

import type { Micros } from '../../../base/ids.ts';
import { secondsToMicros } from '../../../base/time.ts';
import type { ServiceTrial } from '../trial.ts';

/** Caps the excluded overhead at 30,000 round trips, so an endless function still times out. */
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
