import { UsageError } from '../exit.ts';
import type { Rejection } from './messages.ts';

/** Workers with the right code get this long to appear. */
const patienceMs = 10_000;

/** Reports workers with other code, and ends a sweep that has no other workers. */
export class Rejections {
  /** By worker, when it last rejected a chunk. */
  readonly #lastMs = new Map<string, number>();
  #sinceMs: number | null = null;

  accepted(): void {
    this.#sinceMs = null;
  }

  /** Throws a UsageError when all connected workers have rejected chunks for some time. */
  add({ worker, rejected }: Rejection, workerCount: number | null, nowMs: number): void {
    const message = `worker ${worker} is rejected: ${rejected}`;
    if (!this.#lastMs.has(worker)) process.stderr.write(`ordeal: ${message}\n`);
    this.#lastMs.set(worker, nowMs);
    this.#sinceMs ??= nowMs;
    const recent = [...this.#lastMs.values()].filter((ms) => nowMs - ms < patienceMs).length;
    if (nowMs - this.#sinceMs < patienceMs || recent < (workerCount ?? Infinity)) return;
    throw new UsageError(
      `--queue: no worker has the code of this sweep (${message}). Update the workers, then ` +
        'continue with --resume',
    );
  }
}
