/**
 * The interface of an engine, which runs a trial's real OS processes on virtual or on real time.
 * `processes/engine.ts` chooses the engine, once.
 */

import type { World } from '../../sim/world.ts';
import type { Abilities } from './abilities.ts';
import type { CommandRunner } from './runner.ts';
import type { StackRequest } from './stacks.ts';

export interface ProcessEngine {
  readonly can: Abilities;
  /** Why the engine cannot replay a seed exactly; null if it can. */
  readonly whyInexact: string | null;
  /**
   * A counter that grows while a run waits for a TCP port of the host. The watchdog counts that as
   * progress, so that it does not take the run for stalled.
   */
  readonly waits: number;
  /**
   * Starts to watch the scenario's callbacks for calls that would break exact replay. The callbacks
   * may use real client libraries to talk to a real process.
   */
  guard(): TrialGuard;
  /**
   * Creates the runner for one run of a plan, and starts no process yet. `wantedStacks` asks for
   * the stacks of a process at a given time, and needs an engine that replays. The run ends then,
   * because reading the stacks disturbs the process.
   */
  createRunner(world: World, wantedStacks?: StackRequest): CommandRunner;
}

/** Watches, for the length of a trial, for calls that would keep a seed from replaying. */
export interface TrialGuard {
  /** Set once a call has broken the replay. The trial's result is then invalid. */
  readonly error?: Error | undefined;
  /** Stops watching. Throws if a call has broken the replay. */
  remove(): void;
}
