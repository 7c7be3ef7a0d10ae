/** Connects scenarios that have a `command` to the code that runs real processes. */

import { dayMs } from '../harness/scenario/scenario.ts';
import { packageAround } from '../node-runtime/loader/resolve.ts';
import { needsVirtualClock } from '../processes/images/with-images.ts';
import { cwdOf } from '../processes/launch.ts';
import { RealProcesses } from '../processes/real-processes.ts';
import { whyFallback, whyRealTime } from '../processes/virtual/availability.ts';
import { VirtualProcesses } from '../processes/virtual/virtual-processes.ts';
import { type HasMachines, hasImages, isReal } from '../services/machines/schema.ts';
import { installGuard, sealProcess } from '../sim/guard.ts';
import { latestPumped } from '../sim/pump.ts';
import type { KafkaOptions } from '../trial/run/experiment.ts';
import { UsageError } from './exit.ts';
import { announceFallback } from './fallback-notice.ts';

/** Makes the `cwd` of each command absolute, from the project of the scenario's file. */
export function placeCommands({ machines }: HasMachines, file: string): void {
  for (const machine of Object.values(machines))
    if (isReal(machine)) machine.cwd = cwdOf(machine, packageAround(file)?.directory);
}

/** `why` is the reason for real time, or null for the virtual clock. */
export function withRealProcesses(options: KafkaOptions, why: string | null): KafkaOptions {
  sealProcess(false);
  if (why === null) return { ...options, commands: (world) => new VirtualProcesses(world) };
  if (options.recordDigests)
    throw new UsageError(
      `--verify: the trial runs in real time and does not replay exactly, because ${why}. Remove that cause, or the option`,
    );
  let runner: RealProcesses;
  return {
    ...options,
    isRealTime: true,
    commands(world) {
      runner = new RealProcesses(world, why);
      return runner;
    },
    // A trial that waits for its turn at a fixed port has not stalled.
    watch: (now, ...rest) => options.watch?.(() => now() + runner.waits, ...rest),
  };
}

/**
 * Uses the virtual clock where it can. A scenario whose own code reads the real clock, as for a
 * token's expiry, starts again in real time, so that its processes agree with it.
 */
export async function runWithProcesses<T>(
  scenario: HasMachines,
  options: KafkaOptions,
  run: (options: KafkaOptions) => Promise<T>,
): Promise<T> {
  let why = whyRealTime(scenario);
  announceFallback(why && whyFallback(scenario));
  if (why === null) {
    // The end of the day in UTC: whatever was issued today is valid, and a seed repeats all day.
    const today = options.today ?? new Date(Date.now() + dayMs).toISOString().slice(0, 10);
    const removeGuard = installGuard((call) => {
      why ??= `the scenario's own code calls ${call}`;
      latestPumped()?.fail(new Error(why));
    });
    try {
      const onVerdict: KafkaOptions['onVerdict'] = (one) => why ?? options.onVerdict?.(one);
      const outcome = await run(withRealProcesses({ ...options, today, onVerdict }, null));
      if (why === null) return outcome;
    } catch (error) {
      if (why === null) throw error;
    } finally {
      removeGuard();
    }
  }
  if (hasImages(scenario)) throw needsVirtualClock(scenario, why);
  return run(withRealProcesses(options, why));
}
