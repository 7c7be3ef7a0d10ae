/** The time limit of a scenario's `read` or `ready`. What Ordeal adds to a round trip does not count. */

import type { Micros } from '../../../base/ids.ts';
import { secondsToMicros } from '../../../base/time.ts';
import type { ServiceTrial } from '../trial.ts';

/** The overhead of 30,000 round trips. A function that sends requests for ever must end too. */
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
