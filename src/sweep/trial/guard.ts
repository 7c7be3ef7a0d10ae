/** Stops the code of a trial from using the real machine, such as its clock or network. */

import type { TrialGuard } from '../../services/commands/engine.ts';
import { installGuard, sealProcess, throwIfEscaped } from '../../sim/guard.ts';
import { workerFlag } from '../self.ts';

/**
 * Installs the guard that blocks the real clock, network and similar APIs in a fully simulated
 * trial. Its `remove` throws EscapeError if any code tried to use one.
 */
export function guardSimulation(): TrialGuard {
  if (process.argv.includes(workerFlag)) sealProcess(true);
  const removeGuard = installGuard();
  return {
    remove() {
      removeGuard();
      throwIfEscaped();
    },
  };
}

/** Calls `run`, and then removes `guard`. An error from the guard replaces the result of `run`. */
export async function guarded<T>(run: () => Promise<T>, guard = guardSimulation()): Promise<T> {
  try {
    return await run();
  } finally {
    guard.remove();
  }
}
