/**
 * Manual faults, as `ordeal play` injects them. Each is injected between two events, so the saved
 * plan gives the same trial as the session did.
 */

import { msToMicros } from '../../base/time.ts';
import type { BaseFault } from '../faults/fields.ts';
import { InvalidInputError } from '../scenario/input-error.ts';
import type { Hand } from './options.ts';
import type { Trial } from './trial.ts';

/** Injects those of the plan in order of time, and then those of an interactive session. */
export async function injectManualFaults(trial: Trial): Promise<void> {
  const { plan, faults, world, options } = trial;
  const startUs = world.now;
  const manual = [...plan.faults.entries()].filter(([, { byHand }]) => byHand === true);
  for (const [id, fault] of manual.sort(([, a], [, b]) => a.atMs - b.atMs)) {
    await trial.runUntil(startUs + msToMicros(fault.atMs));
    faults.injectManually(id, fault);
  }
  if (options.hand) await runSession(trial, options.hand);
}

/** Afterwards the trial's plan has the session's faults and its duration. */
async function runSession(trial: Trial, session: Hand): Promise<void> {
  const startUs = trial.world.now;
  let [nowMs, problem]: [number, string | null] = [0, null];
  for (let move = await session.next(null); move !== null; move = await session.next(problem)) {
    nowMs = Math.max(nowMs, move.atMs);
    await trial.runUntil(startUs + msToMicros(nowMs));
    problem = move.inject === null ? null : inject(trial, { ...move.inject, atMs: nowMs });
  }
  const { plan, scenario } = trial;
  const phases = { ...scenario.phases, chaosMs: Math.max(nowMs, 1) };
  trial.amend({ ...plan, phases });
}

/** Returns why the fault is rejected; null if it was injected. */
function inject(trial: Trial, given: BaseFault): string | null {
  const { plan, running, faults } = trial;
  const fault: BaseFault = { ...given, byHand: true };
  const amended = { ...plan, faults: [...plan.faults, fault] };
  try {
    running.validateManual(amended);
  } catch (error) {
    if (error instanceof InvalidInputError) return error.message;
    throw error;
  }
  trial.amend(amended);
  faults.injectManually(plan.faults.length, fault);
  return null;
}
