/** Runs a scenario file from any test runner, in an ES module or in CommonJS. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { entryFile, runtime } from './sweep/self.ts';

export interface AssertPassesOptions {
  /** A count (seeds 1 to n) or a list of seeds. Default: 10, or the seed of a regression. */
  readonly seeds?: number | readonly (number | string)[];
  /** Whether a suspicion counts as a failure. */
  readonly strict?: boolean;
  /** Whether a gap makes a trial inconclusive. Default: the scenario's `complete`. */
  readonly complete?: boolean;
  /** Stops the trials. The call then rejects with an AbortError. */
  readonly signal?: AbortSignal;
}

/**
 * Runs one trial for each seed, and rejects unless all of them pass. The error has the story of the
 * first failure and the command that replays it. `scenario` is a file URL, a path from the current
 * directory, or the name of a built-in scenario.
 *
 * The trials run in a child process, so the runner's transforms, mocks and fake timers do not
 * affect them.
 */
export async function assertPasses(
  scenario: string | URL,
  { seeds = 10, signal, strict, complete }: AssertPassesOptions = {},
): Promise<void> {
  const file = typeof scenario === 'string' ? scenario : fileURLToPath(scenario);
  const chosen =
    typeof seeds === 'number' ? [`--runs=${seeds}`] : seeds.map((seed) => `--seed=${seed}`);
  if (chosen.length === 0) throw new Error('seeds: give at least one seed');
  // Tests run in parallel, and only one run at a time can use a directory.
  const directory = join('reports', `test-${randomUUID().slice(0, 8)}`);
  const flags = ['--workers=1', '--bail=1', '--no-shrink', `--output-dir=${directory}`];
  if (strict) flags.push('--strict');
  if (complete !== undefined) flags.push(complete ? '--complete' : '--no-complete');
  const command = runtime === 'deno' ? ['run', '-A', entryFile] : [entryFile];
  const child = spawn(process.execPath, [...command, 'run', ...chosen, ...flags, '--', file], {
    stdio: ['ignore', 'pipe', 'pipe'],
    signal,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  const [code, killedBy] = await once(child, 'close');
  if (code !== 0)
    throw new Error(`${file} did not pass (${killedBy ?? `exit code ${code}`})\n\n${output}`);
  await rm(directory, { recursive: true, force: true });
}
