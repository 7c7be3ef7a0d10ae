import { secondsToMicros } from '../../base/time.ts';
import type { Experiment } from './experiment.ts';

const stepUs = secondsToMicros(0.5);

/** Advances time in steps, for a condition that costs too much to test after every event. */
export async function pollWhile(
  experiment: Experiment,
  condition: () => boolean,
  forUs = Infinity,
): Promise<void> {
  const { world } = experiment;
  const deadlineUs = world.now + forUs;
  while (world.now < deadlineUs && condition()) await experiment.runUntil(world.now + stepUs);
}
