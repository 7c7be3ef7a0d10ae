/** How the real processes of a trial run. `processes/engine.ts` chooses an engine, once. */

import type { World } from '../../sim/world.ts';
import type { Abilities } from './abilities.ts';
import type { CommandRunner } from './runner.ts';
import type { StackRequest } from './stacks.ts';

export interface ProcessEngine {
  readonly can: Abilities;
  /** Why it cannot replay a seed; null if it can. */
  readonly whyInexact: string | null;
  /** Grows while a run waits for a port of the host, so that it does not seem to have stalled. */
  readonly waits: number;
  /** Starts to watch the scenario's own functions, which may use real drivers beside a process. */
  guard(): TrialGuard;
  /**
   * Each run of a plan has a runner of its own, which starts nothing yet. Only an engine that
   * replays reads `wantedStacks`. The run ends at that moment, because reading disturbs the
   * process.
   */
  createRunner(world: World, wantedStacks?: StackRequest): CommandRunner;
}

/** Watches, for the length of a trial, for calls that would keep a seed from replaying. */
export interface TrialGuard {
  /** Set after such a call. The trial's result is then void. */
  readonly error?: Error | undefined;
  /** Ends the watch. Throws if there was such a call. */
  remove(): void;
}
