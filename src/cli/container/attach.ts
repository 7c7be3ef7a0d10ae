/** Runs the engine's client with this process's input, output and signals. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import type { Container } from './engine-arguments.ts';

export interface Ending {
  readonly code: number;
  readonly wasInterrupted: boolean;
}

/** A second interrupt ends Ordeal at once, so each must arrive exactly once. */
export async function attach(
  engine: string,
  args: readonly string[],
  input: Container['input'],
): Promise<Ending> {
  const [isTerminal, isWindows] = [input === 'terminal', process.platform === 'win32'];
  const child = spawn(engine, args, {
    stdio: isTerminal ? 'inherit' : [input === 'none' ? 'ignore' : 'inherit', 'pipe', 'pipe'],
    // Ctrl-C then reaches only this process. On a terminal, the engine passes it on as a key.
    detached: !isTerminal && !isWindows,
  });
  // Not `pipe`, because the work goes on if a reader leaves.
  child.stdout?.on('data', (bytes) => process.stdout.write(bytes));
  child.stderr?.on('data', (bytes) => process.stderr.write(bytes));
  let wasInterrupted = false;
  const interrupt = (): void => {
    wasInterrupted = true;
    // A console of Windows has sent Ctrl-C to the engine too.
    if (!isWindows) child.kill('SIGTERM');
  };
  const signals = ['SIGINT', 'SIGTERM'] as const;
  for (const signal of signals) process.on(signal, interrupt);
  const [code, signal] = await once(child, 'close').finally(() => {
    for (const one of signals) process.off(one, interrupt);
  });
  return { code: code ?? 128 + constants.signals[signal as NodeJS.Signals], wasInterrupted };
}
