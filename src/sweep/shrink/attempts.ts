/** Plans tried over the workers of a shrink, each once, within a number of runs and a time. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Attempts, Failing } from '../../harness/search/shrink/attempts.ts';
import type { Crew } from '../workers/workers.ts';
import type { Attempt, Attempted } from './attempt.ts';

export interface Limits {
  readonly runs: number;
  readonly wallMs: number;
  readonly interrupted: AbortSignal;
}

export class WorkerAttempts implements Attempts {
  readonly #workers: Crew;
  readonly #about: Omit<Attempt, 'plan'>;
  readonly #limits: Limits;
  readonly #onRun: (runs: number) => void;
  readonly #beganMs = performance.now();
  /** What came of each plan, by its text; some were tried ahead, and never needed. */
  readonly #tried = new Map<string, Promise<Attempted | null>>();
  readonly #needed = new Set<string>();

  constructor(
    workers: Crew,
    about: Omit<Attempt, 'plan'>,
    limits: Limits,
    onRun: (runs: number) => void,
  ) {
    this.#workers = workers;
    this.#about = about;
    this.#limits = limits;
    this.#onRun = onRun;
  }

  /** Plans that had to be tried: the same with any number of workers. */
  get runs(): number {
    return this.#needed.size;
  }

  /** No run or no time is left: what is smallest by now is what there is. */
  get isOver(): boolean {
    return this.runs >= this.#limits.runs || this.#isLate;
  }

  get #isLate(): boolean {
    const { interrupted, wallMs } = this.#limits;
    return interrupted.aborted || performance.now() - this.#beganMs > wallMs;
  }

  /** All workers try what is next; which plan is taken does not depend on how many they are. */
  async first(candidates: readonly BasePlan[]): Promise<Failing | null> {
    const texts = this.#affordable(candidates.map((plan) => JSON.stringify(plan)));
    let next = 0;
    let found = texts.length;
    const results: (Attempted | null)[] = [];
    const drive = async (worker: number): Promise<void> => {
      while (next < found && !this.#isLate) {
        const at = next++;
        const tried = this.#tried.get(texts[at]!) ?? this.#try(worker, candidates[at]!);
        this.#tried.set(texts[at]!, tried);
        results[at] = await tried;
        if (results[at] !== null) found = Math.min(found, at);
      }
    };
    await Promise.all(Array.from({ length: this.#workers.count }, (_, index) => drive(index)));
    // Where time was over, those behind `next` were not tried.
    for (const text of texts.slice(0, Math.min(found + 1, next))) this.#needed.add(text);
    const result = results[found];
    if (result === undefined || result === null) return null;
    return { plan: candidates[found]!, result: result.record, sent: result.sent, ...result.timing };
  }

  /** As many as there are runs left for. */
  #affordable(texts: readonly string[]): readonly string[] {
    let left = this.#limits.runs - this.runs;
    const end = texts.findIndex((text) => !this.#needed.has(text) && --left < 0);
    return end < 0 ? texts : texts.slice(0, end);
  }

  /** A plan whose trial throws or is lost breaks something else, if anything. */
  async #try(worker: number, plan: BasePlan): Promise<Attempted | null> {
    try {
      return await this.#workers.ask(worker, 'attempt', { ...this.#about, plan });
    } catch {
      return null;
    } finally {
      this.#onRun(this.#tried.size);
    }
  }
}
