/**
 * Lets virtual time follow the wall clock. If this process stalls, virtual time does not catch up,
 * so the stall uses up no timeout of a broker or a check.
 */

import { cpus } from 'node:os';
import type { Micros } from '../../base/ids.ts';
import type { Strain } from '../../harness/run/verdict.ts';
import type { Kernel } from '../../sim/kernel.ts';

/**
 * How far ahead of the wall clock a simulation event may run. It lets a single timer wake-up handle
 * both a request and its replication.
 */
const leadUs = 4_000;
const longestSleepUs = 100_000;
const stallUs = 400_000;
const secondUs = 1_000_000;

const clockUs = (): Micros => Math.floor(performance.now() * 1000);

export class Pacer {
  readonly #kernel: Kernel;
  readonly #stalls: { readonly atUs: Micros; readonly lengthUs: Micros }[] = [];
  /** For each second, whether the host had almost no idle CPU time. */
  readonly #busy: boolean[] = [];
  #idle = { atUs: clockUs(), ms: idleMs() };
  #originUs = 0;
  #wake = (): void => {};

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    this.align();
  }

  /** Aligns the current virtual time with the current wall-clock time. */
  align(): void {
    const kernel = this.#kernel;
    this.#originUs = clockUs() - kernel.now;
    kernel.epochMs = Date.now() - Math.floor(kernel.now / 1000);
  }

  /**
   * Returns a function that hands callbacks from real I/O to the simulation. They run in order,
   * each in a simulation event at the virtual time that corresponds to when it was queued.
   */
  queue(after: (delayUs: Micros, run: () => void) => unknown): (callback: () => void) => void {
    const waiting: (() => void)[] = [];
    return (callback) => {
      waiting.push(callback);
      after(Math.max(0, this.#nowUs() - this.#kernel.now), () => waiting.shift()!());
      this.#wake();
    };
  }

  async run(limit: Micros, condition: () => boolean = () => true): Promise<void> {
    const kernel = this.#kernel;
    let goesOn = true;
    for (;;) {
      const nowUs = this.#nowUs();
      const isDue = (): boolean => kernel.nextUs <= nowUs + leadUs;
      await kernel.run(Math.min(limit, isDue() ? nowUs + leadUs : nowUs), () => {
        goesOn = condition();
        return goesOn && isDue();
      });
      if (!goesOn || kernel.failure !== null || kernel.now >= limit) return;
      this.#sampleHost();
      const waitUs = Math.min(kernel.nextUs, limit) - this.#nowUs();
      if (waitUs > 0 && !isDue()) await this.#sleep(Math.min(waitUs, longestSleepUs));
    }
  }

  strain(chaosUs: Micros): Strain | null {
    const lostSince = (fromUs: Micros): Micros =>
      this.#stalls.reduce((sum, one) => sum + (one.atUs >= fromUs ? one.lengthUs : 0), 0);
    const reason = `the simulation fell ${Math.round(lostSince(0) / secondUs)} s behind`;
    if (chaosUs >= 0 && lostSince(chaosUs) > Math.max(5 * secondUs, this.#kernel.now / 10))
      return { level: 'behind', reason };
    if (lostSince(Math.max(0, chaosUs)) > 2 * secondUs) return { level: 'busy', reason };
    const { length } = this.#busy.filter(Boolean);
    if (length <= this.#busy.length / 3) return null;
    return { level: 'busy', reason: `all cores were busy for ${length} of ${this.#busy.length} s` };
  }

  #nowUs(): Micros {
    const atUs = this.#kernel.now;
    const lengthUs = clockUs() - this.#originUs - atUs;
    if (lengthUs < stallUs) return atUs + lengthUs;
    this.#stalls.push({ atUs, lengthUs });
    this.align();
    return atUs;
  }

  #sampleHost(): void {
    const before = this.#idle;
    if (clockUs() - before.atUs < secondUs) return;
    this.#idle = { atUs: clockUs(), ms: idleMs() };
    this.#busy.push(this.#idle.ms - before.ms < 50);
  }

  #sleep(forUs: Micros): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, Math.ceil(forUs / 1000));
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}

const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
