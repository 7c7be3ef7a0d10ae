/** Progress on standard error: one line on a terminal, and few lines in a log. */

export interface StatusLine {
  show(text: string): void;
  /** Erases the line, so that results can be printed. */
  clear(): void;
}

/** A log gets the first text. The pause before each further one doubles, up to `longestPauseMs`. */
const shortestPauseMs = 15_000;

export function statusLine(longestPauseMs = 300_000): StatusLine {
  const { stderr } = process;
  const isTerminal = stderr.isTTY === true;
  let pauseMs = shortestPauseMs;
  let nextMs = 0;
  return {
    show(text) {
      // A line that wraps cannot be erased.
      if (isTerminal) stderr.write(`\r\u001b[K${text.slice(0, (stderr.columns || Infinity) - 1)}`);
      if (isTerminal || performance.now() < nextMs) return;
      stderr.write(`${text}\n`);
      nextMs = performance.now() + pauseMs;
      pauseMs = Math.min(pauseMs * 2, longestPauseMs);
    },
    clear() {
      if (isTerminal) stderr.write('\r\u001b[K');
    },
  };
}
