import type { JobResult } from '../job.ts';

/** What went wrong with us or with the folder of results, told on standard error as it happens. */
export class Troubles {
  any = false;
  #lastTold: string | null = null;

  constructor(problem: string | null) {
    this.notKept(problem);
  }

  add({ record, unsaved, internal, thrown }: JobResult): void {
    const where = `${record.scenario} seed ${record.seed}`;
    if (internal !== null) {
      this.any = true;
      process.stderr.write(`ordeal: internal error: ${where}: ${internal}\n`);
    }
    if (thrown !== null) process.stderr.write(`ordeal: ${where}: ${thrown}\n`);
    this.notKept(unsaved);
  }

  /** Each cause once, as long as no other comes between. */
  notKept(problem: string | null): void {
    if (problem === null) return;
    this.any = true;
    const cause = problem.split(/[,:] /, 2).join(': ');
    if (cause !== this.#lastTold)
      process.stderr.write(`ordeal: could not save the results: ${problem}\n`);
    this.#lastTold = cause;
  }

  /** What is no reason to end with another exit code. */
  readonly tell = (problem: string): void => {
    process.stderr.write(`ordeal: ${problem}\n`);
  };
}
