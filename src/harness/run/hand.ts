/**
 * Faults struck by hand: between two events, so that a plan that has them gives the same trial as
 * the hand did. A plan may have some; somebody who plays adds others while chaos lasts.
 */

import { msToMicros } from '../../base/time.ts';
import type { BaseFault } from '../faults/fields.ts';
import { InvalidInputError } from '../scenario/input-error.ts';
import type { Hand } from './options.ts';
import type { Trial } from './trial.ts';

/** Those that the plan has, in order of time. */
export async function strikeAsPlanned(trial: Trial): Promise<void> {
  const { plan, faults, world } = trial;
  const begunUs = world.now;
  const struck = [...plan.faults.entries()].filter(([, { byHand }]) => byHand === true);
  for (const [id, fault] of struck.sort(([, a], [, b]) => a.atMs - b.atMs)) {
    await trial.runUntil(begunUs + msToMicros(fault.atMs));
    faults.strikeByHand(id, fault);
  }
}

/** Goes on as the hand says. At its end the trial's plan has what was done, and how long it took. */
export async function playOn(trial: Trial, hand: Hand): Promise<void> {
  const begunUs = trial.world.now;
  let [nowMs, problem]: [number, string | null] = [0, null];
  for (let move = await hand.next(null); move !== null; move = await hand.next(problem)) {
    nowMs = Math.max(nowMs, move.atMs);
    await trial.runUntil(begunUs + msToMicros(nowMs));
    problem = move.strike === null ? null : strike(trial, { ...move.strike, atMs: nowMs });
  }
  const { plan, scenario } = trial;
  const phases = { ...scenario.phases, chaosMs: Math.max(nowMs, 1) };
  trial.amend({ ...plan, phases });
}

/** Returns why it cannot strike; null when it did. */
function strike(trial: Trial, asked: BaseFault): string | null {
  const { plan, running, faults } = trial;
  const fault: BaseFault = { ...asked, byHand: true };
  const played = { ...plan, faults: [...plan.faults, fault] };
  try {
    running.validateManual(played);
  } catch (error) {
    if (error instanceof InvalidInputError) return error.message;
    throw error;
  }
  trial.amend(played);
  faults.strikeByHand(plan.faults.length, fault);
  return null;
}
