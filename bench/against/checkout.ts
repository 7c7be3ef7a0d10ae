/** One version of Ordeal in a comparison. It runs on this runtime, with its own workers' flags. */
import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageRoot } from '../../src/sweep/self.ts';
import { costOf } from '../cost.ts';

/** Clones and installs a commit into an empty folder. */
export function checkOut(commit: string, folder: string): void {
  const run = (command: string, ...words: string[]): void =>
    void execFileSync(command, words, { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
  run('git', 'clone', '--quiet', '--no-checkout', packageRoot, '.');
  run('git', 'checkout', '--quiet', '--detach', commit);
  run('npm', 'ci', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error');
  // Deno takes its import map from the checkout that holds the script.
  cpSync(join(import.meta.dirname, 'trials.js'), join(folder, 'bench/against/trials.js'));
}

/** The wall seconds of one command, which must succeed. */
export async function timeCommand(root: string, words: readonly string[]): Promise<number> {
  const output = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const { wallS } = await costOf(async () => {
    const child = fork(join(root, 'bin/ordeal.js'), [...words, '--output-dir', output], {
      cwd: root,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const [code] = await once(child, 'exit');
    if (code !== 0) throw new Error(`ordeal ${words.join(' ')} exited with ${code} in ${root}`);
  }).finally(() => rmSync(output, { recursive: true }));
  return wallS;
}

export interface TrialRunner {
  /** Returns the CPU seconds of all threads. */
  run(seeds: readonly number[]): Promise<number>;
  stop(): void;
}

export async function startRunner(root: string, scenario: string): Promise<TrialRunner> {
  const flags = pathToFileURL(join(root, 'src/sweep/workers/engine-flags.ts'));
  const options = existsSync(flags) ? (await import(flags.href)).engineFlags() : {};
  const child = fork(join(root, 'bench/against/trials.js'), [root, scenario], {
    cwd: root,
    ...options,
  });
  const exited = once(child, 'exit').then(() => []);
  const response = async (): Promise<number> => {
    const [cpuS] = await Promise.race([once(child, 'message'), exited]);
    if (cpuS === undefined) throw new Error(`${scenario} does not run in ${root}`);
    return cpuS;
  };
  await response();
  return {
    run(seeds) {
      child.send(seeds);
      return response();
    },
    stop: () => void child.kill(),
  };
}
