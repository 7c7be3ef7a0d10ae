/** One version of Ordeal in a comparison. It runs on this runtime, with its own workers' flags. */
import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageRoot } from '../../src/sweep/self.ts';
import { costOf } from '../cost.ts';

const run = (cwd: string, command: string, ...words: string[]): string =>
  execFileSync(command, words, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });

export const npm = (cwd: string, ...words: string[]): string =>
  run(cwd, 'npm', ...words, '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error');

/** Clones and installs a commit. A folder that exists must already hold that commit. */
export function checkOut(commit: string, folder: string): void {
  if (!existsSync(folder)) {
    run(packageRoot, 'git', 'clone', '--quiet', '--no-checkout', '.', folder);
    run(folder, 'git', 'checkout', '--quiet', '--detach', commit);
  }
  if (run(folder, 'git', 'rev-parse', 'HEAD').trim() !== commit)
    throw new Error(`${folder} is not a checkout of ${commit}`);
  if (!existsSync(join(folder, 'node_modules'))) npm(folder, 'ci');
  // Deno takes its import map from the checkout that holds the script.
  cpSync(join(import.meta.dirname, 'trials.js'), join(folder, 'bench/against/trials.js'));
}

/** The command's script, in a checkout or in a project that has the package. */
export const ordealOf = (root: string): string =>
  [join(root, 'node_modules/ordeal'), root]
    .map((one) => join(one, 'bin/ordeal.js'))
    .find((one) => existsSync(one))!;

/** The wall seconds of one command. */
export async function timeCommand(
  root: string,
  words: readonly string[],
  exitCode = 0,
): Promise<number> {
  const output = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const { wallS } = await costOf(async () => {
    const child = fork(ordealOf(root), [...words, '--output-dir', output], {
      cwd: root,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const [code] = await once(child, 'exit');
    if (code !== exitCode)
      throw new Error(`ordeal ${words.join(' ')} exited with ${code} in ${root}`);
  }).finally(() => rmSync(output, { recursive: true }));
  return wallS;
}

interface Trials {
  /** Of all threads. */
  readonly cpuS: number;
  /** The seeds that violated a property. */
  readonly failed: readonly (number | string)[];
}

export interface TrialRunner {
  /** A text is the path of a plan. */
  run(seeds: readonly (number | string)[]): Promise<Trials>;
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
  const response = async (): Promise<Trials> => {
    const [trials] = await Promise.race([once(child, 'message'), exited]);
    if (trials === undefined) throw new Error(`${scenario} does not run in ${root}`);
    return trials;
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
