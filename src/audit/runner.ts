/** Runs the trials of an audit on whichever worker is free. Equal jobs run once. */

import { getOrCreate } from '../base/collections.ts';
import type { AuditJob, AuditTrial } from '../sweep/workers/audit-job.ts';
import type { Crew } from '../sweep/workers/workers.ts';

export class Runner {
  readonly #workers: Crew;
  readonly #onTrial: (count: number) => void;
  readonly #free: number[];
  readonly #waiting: ((worker: number) => void)[] = [];
  readonly #results = new Map<string, Promise<AuditTrial>>();
  #finished = 0;

  constructor(workers: Crew, onTrial: (count: number) => void = () => {}) {
    this.#workers = workers;
    this.#onTrial = onTrial;
    this.#free = Array.from({ length: workers.count }, (_, index) => index).reverse();
  }

  get finished(): number {
    return this.#finished;
  }

  run(job: AuditJob): Promise<AuditTrial> {
    const key = JSON.stringify(job);
    return getOrCreate(this.#results, key, () => this.#start(job));
  }

  async #start(job: AuditJob): Promise<AuditTrial> {
    const worker = this.#free.pop() ?? (await new Promise<number>((r) => this.#waiting.push(r)));
    try {
      const trial = await this.#workers.ask(worker, 'audit', job);
      this.#onTrial(++this.#finished);
      return trial;
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free.push(worker);
      else next(worker);
    }
  }
}
