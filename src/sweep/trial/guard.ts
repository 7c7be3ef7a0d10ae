/** Keeps the code of a trial from the real machine. */

import type { TrialGuard } from '../../services/commands/engine.ts';
import { installGuard, sealProcess, throwIfEscaped } from '../../sim/guard.ts';
import { workerFlag } from '../self.ts';

/** For a trial without real processes. It throws an EscapeError when it is removed. */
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

/** Removes `guard` when `run` has ended. The guard's error takes the place of the result. */
export async function guarded<T>(run: () => Promise<T>, guard = guardSimulation()): Promise<T> {
  try {
    return await run();
  } finally {
    guard.remove();
  }
}
