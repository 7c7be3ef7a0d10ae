/** The rate and the progress of a scenario's load, whatever it sends. */
import { microsPerSecond } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';

export class LoadState {
  /** Set by the runner: no further input is sent. */
  isFinished = false;
  /** Inputs that wait for their outcome. */
  pending = 0;
  /** Entries whose `setUp` still runs. */
  settingUp = 0;
  /** By entry of `load`, the inputs of a file or a count that were not sent. */
  readonly unsent = new Map<number, number>();
  /** Why the load is not what the scenario declares. */
  problem: string | null = null;
}

export interface Pace {
  readonly state: LoadState;
  /** The entry of `load`. */
  readonly index: number;
  readonly perSecond: number;
  /** May be Infinity. */
  readonly total: number;
  isPaused(): boolean;
}

/** Calls `send` with 0, 1, 2 and so on, at seeded intervals. */
export function pace(host: Host, given: Pace, send: (n: number) => void): void {
  const { state, index, perSecond, total } = given;
  const random = host.random.stream(`pace/${index}`);
  let next = 0;
  const step = (): void => {
    if (state.isFinished || state.problem !== null) return;
    if (!given.isPaused()) send(next++);
    if (Number.isFinite(total)) state.unsent.set(index, total - next);
    if (next === total) return;
    host.timers.after(1 + Math.floor((2 * microsPerSecond * random.next()) / perSecond), step);
  };
  step();
}
