import { secondsToMicros } from '../../base/time.ts';
import type { ServiceTrial } from './trial.ts';

const stepUs = secondsToMicros(0.5);

/** Advances time in steps, for a condition that costs too much to test after every event. */
export async function pollWhile(
  trial: ServiceTrial,
  condition: () => boolean,
  forUs = Infinity,
): Promise<void> {
  const { world } = trial;
  const deadlineUs = world.now + forUs;
  while (world.now < deadlineUs && condition()) await trial.runUntil(world.now + stepUs);
}
