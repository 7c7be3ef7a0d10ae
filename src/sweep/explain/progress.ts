import { counted } from '../../report/format.ts';

/** Off a terminal, a step that takes long is repeated at this interval. */
const repeatMs = 30_000;

/** A status line on standard error: the current step, the trials run and the time used. */
export class ExplainProgress {
  readonly #budgetMs: number;
  readonly #isTerminal = process.stderr.isTTY === true;
  readonly #timer = setInterval(() => this.#print(), this.#isTerminal ? 500 : repeatMs);
  #step = '';
  runs = 0;

  constructor(budgetMs: number) {
    this.#budgetMs = budgetMs;
  }

  step(step: string): void {
    if (step === this.#step) return;
    this.#step = step;
    this.#print();
  }

  /** Erases the line until the next step, so that results can be printed. */
  clear(): void {
    if (this.#isTerminal && this.#step !== '') process.stderr.write('\r\u001b[K');
    this.#step = '';
  }

  end(): void {
    this.clear();
    clearInterval(this.#timer);
  }

  #print(): void {
    if (this.#step === '') return;
    const used = Math.floor(performance.now() / 1000);
    const text = `${this.#step}: ${counted(this.runs, 'trial')}, ${used} of ${this.#budgetMs / 1000} s`;
    process.stderr.write(this.#isTerminal ? `\r\u001b[K${text}` : `${text}\n`);
  }
}
