import { OutOfTime } from '../../harness/search/explain/needs.ts';
import { longestDelayMs } from '../budget.ts';
import type { TrialRunner } from '../trial/request.ts';
import type { Workers } from '../workers/workers.ts';

/** Workers that are killed when the time budget is used up. Every task then throws OutOfTime. */
export class TimedWorkers implements TrialRunner {
  readonly count: number;
  readonly #workers: Workers;
  readonly #onRun: () => void;
  readonly #timer: NodeJS.Timeout;
  #isOver = false;

  constructor(workers: Workers, budgetMs: number, onRun: () => void) {
    this.count = workers.count;
    this.#workers = workers;
    this.#onRun = onRun;
    const expire = (): void => {
      this.#isOver = true;
      workers.kill();
    };
    this.#timer = setTimeout(expire, Math.min(budgetMs, longestDelayMs));
  }

  readonly run: TrialRunner['run'] = (request) =>
    this.inTime(this.#workers.run(request)).then((output) => {
      this.#onRun();
      return output;
    });

  /** For work that uses the workers directly. */
  async inTime<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      throw this.#isOver ? new OutOfTime() : error;
    }
  }

  end(): void {
    clearTimeout(this.#timer);
  }
}
