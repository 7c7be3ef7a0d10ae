import { OutOfTime } from '../../harness/search/explain/needs.ts';
import type { Crew, Workers } from '../workers/workers.ts';

/** The longest delay that a timer accepts. */
export const longestDelayMs = 2_147_483_647;

/** Workers that are killed when the time budget is used up. Every task then throws OutOfTime. */
export class TimedWorkers implements Crew {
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

  readonly ask: Crew['ask'] = (index, task, input) =>
    this.inTime(this.#workers.ask(index, task, input)).then((output) => {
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
