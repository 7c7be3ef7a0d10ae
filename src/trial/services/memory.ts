/** Ends a trial that uses up the real memory, and names the service that holds it. */
import { secondsToMicros } from '../../base/time.ts';
import { RefusedError } from '../../node-runtime/loader/refused.ts';
import type { Experiment } from '../run/experiment.ts';
import type { MemoryGauge } from '../run/memory-gauge.ts';

/** A service is named if ending it frees this share of the memory. */
const leastShare = 0.3;
/** The timers and connections of a killed process refer to it for up to this long. */
const releasedWithinUs = secondsToMicros(35);

export const outOfMemory =
  'the trial ran out of memory. Lower the load, shorten the trial, or look for a leak in a service';

/** Kills the services one by one, to see which frees the memory. Call it when the trial is over. */
export async function whyOutOfMemory(experiment: Experiment, gauge: MemoryGauge): Promise<string> {
  const { world, observer, faultContext, services } = experiment;
  const all = gauge.liveBytes();
  if (all === null) return outOfMemory;
  services!.load.isFinished = true;
  const running = observer.processes.all.filter(({ end }) => end === null);
  for (const { machine } of running) {
    faultContext.supervisor.hold(world.machine(machine));
    world.machine(machine).pause();
  }
  // It refers to the process that ran last.
  RefusedError.observer = null;
  let left = all;
  for (const service of new Set(running.map((one) => one.service))) {
    for (const one of running) if (one.service === service) world.machine(one.machine).crash();
    await world.runUntil(world.now + releasedWithinUs);
    const freed = left - gauge.liveBytes()!;
    left -= freed;
    if (freed < leastShare * all) continue;
    const held = `${service} held ${Math.round(freed / 1_048_576)} MiB`;
    return `the trial ran out of memory: ${held}. Look for a leak in it, or raise --max-old-space-size`;
  }
  return outOfMemory;
}
