/** Connects scenarios that have a `command` to the code that runs real processes. */

import type { KafkaOptions } from '../kafka-suite/run/experiment.ts';
import { RealProcesses } from '../processes/real-processes.ts';

/** By scenario, for those that were loaded from a file. */
export const projects = new WeakMap<object, string>();

export const projectOf = (scenario: object): string => projects.get(scenario) ?? process.cwd();

export function withRealProcesses(scenario: object, options: KafkaOptions): KafkaOptions {
  let runner: RealProcesses;
  return {
    ...options,
    commands(world) {
      runner = new RealProcesses(world, projectOf(scenario));
      return runner;
    },
    // A trial that waits for its turn at a fixed port has not stalled.
    watch: (now, end) => options.watch?.(() => now() + runner.waits, end),
  };
}
