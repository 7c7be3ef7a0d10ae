import type { SweepProblem } from '../../report/reporter.ts';
import type { TrialResponse } from '../trial/request.ts';

/** Prints errors of Ordeal and of its output directory to standard error, as they occur. */
export class Problems {
  /** The first error, for the reports. */
  readonly errors: SweepProblem[] = [];
  #lastCause: string | null = null;

  add({ record, unsaved, internal, thrown }: TrialResponse): void {
    const where = `${record.scenario} seed ${record.seed}`;
    if (internal !== null) this.error(`internal error: ${where}: ${internal}`);
    if (thrown !== null) this.warn(`${where}: ${thrown}`);
    this.notSaved(unsaved);
  }

  /** Consecutive problems with one cause are printed once. */
  notSaved(problem: string | null): void {
    if (problem === null) return;
    const cause = problem.split(/[,:] /, 2).join(': ');
    if (cause !== this.#lastCause) this.error(`could not save the results: ${problem}`);
    this.#lastCause = cause;
  }

  /** Prints an error that fails the command. */
  readonly error = (problem: string): void => {
    if (this.errors.length === 0)
      this.errors.push({ kind: 'error', message: problem.split('\n', 1)[0]! });
    this.warn(problem);
  };

  readonly warn = (problem: string): void => {
    process.stderr.write(`ordeal: ${problem}\n`);
  };
}
