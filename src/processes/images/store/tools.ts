/** Runs the programs that fetch and flatten images, and prints progress. */

import { spawnSync } from 'node:child_process';
import { writeSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';

export interface Outcome {
  readonly ok: boolean;
  readonly output: string;
  /** The end of its error output, on one line. */
  readonly problem: string;
}

export interface RunOptions {
  readonly input?: string;
  /** It becomes the program's descriptor 3. Deno cannot pass a file as descriptor 0. */
  readonly file?: number;
  /** Descriptors that get the output, which the outcome then lacks. */
  readonly output?: number;
  readonly errors?: number;
  readonly timeoutMs?: number;
}

export function run(program: string, args: readonly string[], options: RunOptions = {}): Outcome {
  const { input = '', file, output = 'pipe', errors = 'pipe', timeoutMs } = options;
  const { status, signal, error, stdout, stderr } = spawnSync(program, args, {
    input,
    stdio: ['pipe', output, errors, ...(file === undefined ? [] : [file])],
    env: { ...process.env, LC_ALL: 'C' },
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  const lines = (stderr ?? '').trim().split('\n').slice(-3).join(' ');
  const problem = lines || error?.message || `it ended with ${signal ?? `code ${status}`}`;
  return { ok: status === 0, output: stdout ?? '', problem: printable(problem).slice(-500) };
}

/** An archive's names and a program's output can hold control characters. */
export const printable = (text: string): string =>
  stripVTControlCharacters(text).replace(/\p{Cc}/gu, ' ');

export function showProgress(text: string): void {
  try {
    writeSync(2, `${printable(text)}\n`);
  } catch {
    // The reader of stderr is gone or slow.
  }
}
