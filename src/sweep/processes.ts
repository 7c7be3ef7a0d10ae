/** Connects scenarios that have a `command` to the code that runs real processes. */

import { InvalidInputError } from '../harness/scenario/input-error.ts';
import { packageAround } from '../node-runtime/loader/resolve.ts';
import { engineFor, requireEngine } from '../processes/engine.ts';
import { cwdOf } from '../processes/launch.ts';
import { type HasMachines, isReal } from '../services/context/machines.ts';
import { sealProcess } from '../sim/guard.ts';
import type { KafkaOptions } from '../trial/run/experiment.ts';
import { UsageError } from './exit.ts';

/** Resolves each command's `cwd` against the project that contains the scenario's `file`. */
export function placeCommands({ machines }: HasMachines, file: string): void {
  for (const machine of Object.values(machines))
    if (isReal(machine)) machine.cwd = cwdOf(machine, packageAround(file)?.directory);
}

/**
 * Checks, without a scenario, that this host can run real processes. Otherwise throws a UsageError
 * with the remedy that `doctor` gives.
 */
export async function checkHost(): Promise<void> {
  try {
    await requireEngine();
  } catch (error) {
    throw error instanceof InvalidInputError ? new UsageError(error.message) : error;
  }
}

/**
 * Returns `options` with the engine that runs the scenario's real processes. Throws
 * InvalidInputError if the scenario needs the virtual clock, and this host cannot provide it.
 */
export function withRealProcesses(options: KafkaOptions, scenario: HasMachines): KafkaOptions {
  sealProcess(false);
  const engine = engineFor(scenario);
  if (options.recordDigests && !engine.can.replays)
    throw new UsageError(
      `--verify: the trial runs in real time and does not replay exactly, because ${engine.whyInexact}. Remove that cause, or the option`,
    );
  const { watch } = options;
  return {
    ...options,
    engine,
    watch: watch && ((now, ...rest) => watch(() => now() + engine.waits, ...rest)),
  };
}
