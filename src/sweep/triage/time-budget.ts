/**
 * Divides the time of a command between its trials and the work on their failures. A trial is never
 * stopped, because it may be the one that fails. It starts only if it is expected to end in time.
 */

import { longestDelayMs } from '../budget.ts';
import type { Workers } from '../workers/workers.ts';

/** Shrinking gets this for all failures together, or a tenth of the trials' time if that is more. */
const leastShrinkingMs = 60_000;

export class TimeBudget {
  readonly #wallMs: number;
  readonly #usedMs: () => number;
  #trials = 0;
  #trialsMs = 0;
  #isOver = false;

  /** `wallMs` is Infinity without a time limit. By default it counts from the start of the process. */
  constructor(wallMs: number, usedMs: () => number = () => performance.now()) {
    this.#wallMs = wallMs;
    this.#usedMs = usedMs;
  }

  get leftMs(): number {
    return this.#isOver ? 0 : this.#wallMs - this.#usedMs();
  }

  addTrial({ wallMs }: { readonly wallMs: number }): void {
    this.#trials++;
    this.#trialsMs += wallMs;
  }

  /**
   * The first trials always run. Later ones end early if a failure is waiting to be shrunk, but
   * they get at least half the time.
   */
  allowsTrial(willShrink: boolean): boolean {
    if (this.#trials === 0) return true;
    const wallMs = this.#wallMs;
    const beforeShrinking = Math.max(wallMs / 2, Math.min(wallMs - leastShrinkingMs, wallMs * 0.9));
    return (
      this.#usedMs() + this.#trialsMs / this.#trials <= (willShrink ? beforeShrinking : wallMs)
    );
  }

  /** The time for shrinking that starts now. It is negative after the budget has ended. */
  shrinkingMs(): number {
    return Math.min(Math.max(leastShrinkingMs, this.#usedMs() / 10), this.leftMs);
  }

  /** Kills the workers if the budget ends before `work`, on which no verdict may depend. */
  bound<T>(workers: Pick<Workers, 'kill'>, work: Promise<T>): Promise<T> {
    const stop = (): void => {
      this.#isOver = true;
      workers.kill();
    };
    const timer = setTimeout(stop, Math.max(0, Math.min(this.leftMs, longestDelayMs)));
    return work.finally(() => clearTimeout(timer));
  }
}
