import type { SweepProblem } from '../../report/reporter.ts';
import type { JobResult } from '../workers/job.ts';

/** What went wrong with us or with the folder of results, told on standard error as it happens. */
export class Troubles {
  /** The first error, for the reports. */
  readonly problems: SweepProblem[] = [];
  #lastTold: string | null = null;

  constructor(problem: string | null) {
    this.notKept(problem);
  }

  add({ record, unsaved, internal, thrown }: JobResult): void {
    const where = `${record.scenario} seed ${record.seed}`;
    if (internal !== null) this.error(`internal error: ${where}: ${internal}`);
    if (thrown !== null) process.stderr.write(`ordeal: ${where}: ${thrown}\n`);
    this.notKept(unsaved);
  }

  /** Each cause once, as long as no other comes between. */
  notKept(problem: string | null): void {
    if (problem === null) return;
    const cause = problem.split(/[,:] /, 2).join(': ');
    if (cause !== this.#lastTold) this.error(`could not save the results: ${problem}`);
    this.#lastTold = cause;
  }

  /** Prints an error that fails the command. */
  readonly error = (problem: string): void => {
    if (this.problems.length === 0)
      this.problems.push({ kind: 'error', message: problem.split('\n', 1)[0]! });
    this.tell(problem);
  };

  /** What is no reason to end with another exit code. */
  readonly tell = (problem: string): void => {
    process.stderr.write(`ordeal: ${problem}\n`);
  };
}
