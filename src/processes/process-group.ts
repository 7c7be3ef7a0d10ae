/** One real process with its children, started without a shell. */

import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import type { Readable } from 'node:stream';
import type { Launch } from '../services/commands/wiring.ts';
import { LineReader } from './output.ts';
import type { Workspace } from './workspace.ts';

const mostWaitingLines = 10_000;
/** Only a child that has left the group keeps the pipes open for longer. */
const closesWithinMs = 1_000;

export class ProcessGroup {
  readonly id: number | undefined;
  /** Resolves when the whole group has ended, with the exit code as a shell reports it. */
  readonly ended: Promise<number>;
  #hasExited = false;

  constructor(
    launch: Pick<Launch, 'words' | 'env'>,
    cwd: string,
    workspace: Workspace,
    onLine: (line: string) => void,
  ) {
    const [program, ...args] = launch.words;
    const child = spawn(program!, args, {
      cwd,
      env: { ...launch.env, ORDEAL_TRIAL: workspace.directory },
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.id = child.pid;
    const forget = workspace.adopt(child.pid);
    const outputs = [child.stdout, child.stderr].filter(Boolean);
    const closed = Promise.all(outputs.map((output) => readLines(output, onLine)));
    this.ended = new Promise((resolve) => {
      child.on('error', ({ message }) => {
        onLine(`Error: ${message}`);
        resolve(127);
      });
      child.once('exit', async (code, signal) => {
        // As in a container, the children end with the main process.
        this.signal('SIGKILL');
        this.#hasExited = true;
        forget();
        const timer = setTimeout(() => outputs.map((one) => one.destroy()), closesWithinMs);
        await closed;
        clearTimeout(timer);
        resolve(code ?? 128 + constants.signals[signal!]);
      });
    });
  }

  signal(name: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT'): void {
    try {
      if (this.id !== undefined && !this.#hasExited) process.kill(-this.id, name);
    } catch {
      // The group has just ended.
    }
  }
}

async function readLines(output: Readable, onLine: (line: string) => void): Promise<void> {
  const lines = new LineReader(onLine);
  output.setEncoding('utf8').on('data', (text: string) => lines.add(text));
  await new Promise((resolve) => output.on('error', resolve).on('close', resolve));
  lines.end();
}

/** Passes lines on in one event per batch. If they come faster than that, it drops the oldest. */
export function batched(
  post: (callback: () => void) => void,
  onLine: (line: string) => void,
): (line: string) => void {
  const lines: string[] = [];
  return (line) => {
    if (lines.push(line) === 1) post(() => lines.splice(0).forEach(onLine));
    if (lines.length > mostWaitingLines) lines.splice(0, mostWaitingLines / 2, '[lines dropped]');
  };
}
