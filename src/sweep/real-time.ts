/** Connects scenarios that have a `command` to the code that runs real processes. */

import { packageAround } from '../node-runtime/loader/resolve.ts';
import { cwdOf } from '../processes/launch.ts';
import { RealProcesses } from '../processes/real-processes.ts';
import type { HasMachines } from '../services/machines/schema.ts';
import { sealProcess } from '../sim/guard.ts';
import type { KafkaOptions } from '../trial/run/experiment.ts';

/** Makes the `cwd` of each command absolute, from the project of the scenario's file. */
export function placeCommands({ machines }: HasMachines, file: string): void {
  for (const machine of Object.values(machines))
    if (machine.command) machine.cwd = cwdOf(machine, packageAround(file)?.directory);
}

export function withRealProcesses(options: KafkaOptions): KafkaOptions {
  sealProcess(false);
  let runner: RealProcesses;
  return {
    ...options,
    commands(world) {
      runner = new RealProcesses(world);
      return runner;
    },
    // A trial that waits for its turn at a fixed port has not stalled.
    watch: (now, end) => options.watch?.(() => now() + runner.waits, end),
  };
}
