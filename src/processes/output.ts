/** What a real process prints, and how it ends. */

const mostColumns = 2_000;

export class LineReader {
  readonly #onLine: (line: string) => void;
  #rest = '';

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  add(text: string): void {
    const lines = (this.#rest + text).split(/\r?\n/).map((line) => line.slice(0, mostColumns));
    this.#rest = lines.pop()!;
    for (const line of lines) this.#onLine(line);
  }

  end(): void {
    if (this.#rest !== '') this.add('\n');
  }
}

export const exitReason = (code: number, isStopping: boolean, stopSignal = 15): string =>
  isStopping && [0, 128 + stopSignal].includes(code) ? 'SIGTERM' : `exit code ${code}`;
