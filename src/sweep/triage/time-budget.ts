/** Divides the time of a command between its trials and the shrinking of their failures. */

/** Shrinking gets this for all failures together, or a tenth of the trials' time if that is more. */
const leastShrinkingMs = 60_000;

export class TimeBudget {
  readonly #wallMs: number;
  readonly #now: () => number;
  readonly #begunMs: number;

  /** `wallMs` is Infinity without a time limit. The time starts now. */
  constructor(wallMs: number, now: () => number = () => performance.now()) {
    this.#wallMs = wallMs;
    this.#now = now;
    this.#begunMs = now();
  }

  get #usedMs(): number {
    return this.#now() - this.#begunMs;
  }

  get leftMs(): number {
    return this.#wallMs - this.#usedMs;
  }

  /** Trials end early if a failure is waiting to be shrunk, but they get at least half the time. */
  allowsTrial(willShrink: boolean): boolean {
    const wallMs = this.#wallMs;
    const beforeShrinking = Math.max(wallMs / 2, Math.min(wallMs - leastShrinkingMs, wallMs * 0.9));
    return this.#usedMs <= (willShrink ? beforeShrinking : wallMs);
  }

  /** The time for shrinking that starts now. It is negative after the budget has ended. */
  shrinkingMs(): number {
    return Math.min(Math.max(leastShrinkingMs, this.#usedMs / 10), this.leftMs);
  }
}
