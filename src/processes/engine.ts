/** The one place that chooses between the virtual clock and real time. */

import type { ProcessEngine } from '../services/commands/engine.ts';
import type { HasMachines } from '../services/context/machines.ts';
import { requireIsolation } from './network/availability.ts';
import { RealTimeEngine } from './real-time/engine.ts';
import { requireSupervisor } from './virtual/availability.ts';
import { VirtualEngine } from './virtual/engine.ts';

/**
 * Returns why the trial must run in real time, or null if it can use the virtual clock. A trial has
 * only one clock, so a single machine's setting decides for all.
 */
export function whyRealTime({ machines }: HasMachines): string | null {
  for (const [name, machine] of Object.entries(machines))
    for (const field of ['realTime', 'realNetwork'] as const)
      if (machine[field]) return `${name} sets ${field}`;
  return process.env.ORDEAL_REAL_TIME === '1' ? 'ORDEAL_REAL_TIME is set' : null;
}

/**
 * Returns the engine that runs the scenario's real processes, on the virtual clock or in real time.
 * Throws InvalidInputError if the scenario needs the virtual clock, and this host cannot provide
 * it.
 */
export function engineFor(scenario: HasMachines): ProcessEngine {
  const why = whyRealTime(scenario);
  return why === null ? new VirtualEngine(scenario) : new RealTimeEngine(why);
}

/** Throws InvalidInputError if this host cannot run a process with the default settings. */
export async function requireEngine(): Promise<void> {
  const none = { machines: {} };
  if (whyRealTime(none) === null) requireSupervisor(none);
  else await requireIsolation();
}
