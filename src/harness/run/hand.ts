/**
 * Faults struck by hand: between two events, so that a plan that has them gives the same trial as
 * the hand did. A plan may have some; somebody who plays adds others while chaos lasts.
 */
import { msToMicros } from '../../base/time.ts';
import { checkApplies, checkPlan } from '../../kafka-suite/config/relations/check-plan.ts';
import { InvalidInputError } from '../../kafka-suite/config/scenario.ts';
import type { Fault } from '../../kafka-suite/faults/registry.ts';
import type { Experiment } from '../../kafka-suite/run/experiment.ts';

/** What is done next: time goes on to `atMs` of chaos, then a fault strikes, or none. */
export interface Move {
  readonly atMs: number;
  readonly strike: Fault | null;
}

export interface Hand {
  /** Null: chaos is over. `problem`: why the last strike was refused; null when it was not. */
  next(problem: string | null): Promise<Move | null>;
}

/** Those that the plan has, in order of time. */
export async function strikeAsPlanned(experiment: Experiment): Promise<void> {
  const { plan, faults, world } = experiment;
  const begunUs = world.now;
  const struck = [...plan.faults.entries()].filter(([, { byHand }]) => byHand === true);
  for (const [id, fault] of struck.sort(([, a], [, b]) => a.atMs - b.atMs)) {
    await experiment.runUntil(begunUs + msToMicros(fault.atMs));
    faults.strikeByHand(id, fault);
  }
}

/** Goes on as the hand says. At its end the trial's plan has what was done, and how long it took. */
export async function playOn(experiment: Experiment, hand: Hand): Promise<void> {
  const begunUs = experiment.world.now;
  let [nowMs, problem]: [number, string | null] = [0, null];
  for (let move = await hand.next(null); move !== null; move = await hand.next(problem)) {
    nowMs = Math.max(nowMs, move.atMs);
    await experiment.runUntil(begunUs + msToMicros(nowMs));
    problem = move.strike === null ? null : strike(experiment, { ...move.strike, atMs: nowMs });
  }
  const { plan, scenario } = experiment;
  const phases = { ...scenario.phases, chaosMs: Math.max(nowMs, 1) };
  experiment.plan = { ...plan, phases };
}

/** Returns why it cannot strike; null when it did. */
function strike(experiment: Experiment, asked: Fault): string | null {
  const { plan, scenario, faults } = experiment;
  const fault: Fault = { ...asked, byHand: true };
  const played = { ...plan, faults: [...plan.faults, fault] };
  try {
    checkPlan(scenario, played);
    checkApplies(scenario, fault, `faults.${plan.faults.length}`);
  } catch (error) {
    if (error instanceof InvalidInputError) return error.message;
    throw error;
  }
  experiment.plan = played;
  faults.strikeByHand(plan.faults.length, fault);
  return null;
}
