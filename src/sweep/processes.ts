/** Connects scenarios that have a `command` to the code that runs real processes. */

import { InvalidInputError } from '../harness/scenario/input-error.ts';
import { dayMs } from '../harness/scenario/scenario.ts';
import { packageAround } from '../node-runtime/loader/resolve.ts';
import { cwdOf } from '../processes/launch.ts';
import { requireIsolation } from '../processes/network/availability.ts';
import { RealProcesses } from '../processes/real-time/real-processes.ts';
import { requireSupervisor, whyRealTime } from '../processes/virtual/availability.ts';
import { VirtualProcesses } from '../processes/virtual/virtual-processes.ts';
import { type HasMachines, hasImages, isReal } from '../services/context/machines.ts';
import { installGuard, sealProcess } from '../sim/guard.ts';
import { latestPumped } from '../sim/pump.ts';
import type { KafkaOptions } from '../trial/run/experiment.ts';
import { UsageError } from './exit.ts';

/** Makes the `cwd` of each command absolute, from the project of the scenario's file. */
export function placeCommands({ machines }: HasMachines, file: string): void {
  for (const machine of Object.values(machines))
    if (isReal(machine)) machine.cwd = cwdOf(machine, packageAround(file)?.directory);
}

/** For processes that no scenario describes. Throws a UsageError with the remedy of `doctor`. */
export async function checkHost(): Promise<void> {
  try {
    if (whyRealTime({ machines: {} }) === null) requireSupervisor({ machines: {} });
    else await requireIsolation();
  } catch (error) {
    throw error instanceof InvalidInputError ? new UsageError(error.message) : error;
  }
}

/** Throws InvalidInputError if this host cannot give the scenario the clock that it asks for. */
export function withRealProcesses(options: KafkaOptions, scenario: HasMachines): KafkaOptions {
  sealProcess(false);
  const why = whyRealTime(scenario);
  if (why === null) {
    requireSupervisor(scenario);
    return { ...options, commands: (world) => new VirtualProcesses(world) };
  }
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

/** On the virtual clock, it throws InvalidInputError if the scenario's own code leaves that clock. */
export async function runWithProcesses<T>(
  scenario: HasMachines,
  options: KafkaOptions,
  run: (options: KafkaOptions) => Promise<T>,
): Promise<T> {
  const own = withRealProcesses(options, scenario);
  if (own.isRealTime) return run(own);
  // The end of the day in UTC: whatever was issued today is valid then.
  const today = new Date(Date.now() + dayMs).toISOString().slice(0, 10);
  const orRealTime = hasImages(scenario) ? '' : ', or set realTime: true on a machine';
  let ambient: InvalidInputError | undefined;
  const removeGuard = installGuard((call, site) => {
    ambient ??= new InvalidInputError(
      `the scenario's own code calls ${call} at ${site}, so no seed would replay. Compute the value from the callback's parameters${orRealTime}`,
    );
    latestPumped()?.fail(ambient);
  });
  const onVerdict: KafkaOptions['onVerdict'] = (one) => ambient ?? options.onVerdict?.(one);
  // The trial may have taken that error for one of a service.
  return run({ ...own, today, onVerdict }).finally(() => {
    removeGuard();
    if (ambient) throw ambient;
  });
}
