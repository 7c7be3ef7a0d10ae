/** Measures the working tree and another commit in turn. A ratio is the median of the pairs. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { packageRoot } from '../../src/sweep/self.ts';
import { print } from '../row.ts';
import { checkOut, timeCommand } from './checkout.ts';
import { type Comparison, measurements, savedPlans } from './measurements.ts';
import { installProject } from './project.ts';
import { anyCommand } from './waits.ts';

interface Options extends Pick<Comparison, 'pairs' | 'seeds' | 'saved'> {
  /** Where the other commit's checkout is kept between runs. */
  readonly checkout: string | undefined;
  /** The words of an `ordeal` command to measure, in place of the named measurements. */
  readonly command: readonly string[];
}

/** Null if this repository has no such commit. */
export function resolveCommit(name: string): string | null {
  const words = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`];
  return spawnSync('git', words, { cwd: packageRoot, encoding: 'utf8' }).stdout?.trim() || null;
}

export async function compare(
  commit: string,
  wanted: readonly string[],
  { pairs, seeds, checkout, saved, command }: Options,
): Promise<void> {
  const temporary = mkdtempSync(join(tmpdir(), 'ordeal-against-'));
  const other = resolve(checkout ?? join(temporary, 'checkout'));
  const checkouts = [other, packageRoot];
  let installed: string[] | undefined;
  async function projects(): Promise<string[]> {
    if (installed !== undefined) return installed;
    installed = ['theirs', 'ours'].map((name) => join(temporary, name));
    for (const [side, folder] of installed.entries())
      installProject(checkouts[side]!, other, folder);
    // Packing has replaced the `dist/` of the checkouts.
    await warmUp([...checkouts, ...installed]);
    return installed;
  }
  // Children would inherit tsx, which slows every import.
  process.execArgv = [];
  try {
    checkOut(commit, other);
    await warmUp(checkouts);
    const comparison = { checkouts, projects, pairs, seeds, saved };
    if (saved) print('saved plans', await savedPlans(comparison));
    else if (command.length > 0) {
      // npm runs its scripts in the package's folder.
      const measure = anyCommand(command, process.env.INIT_CWD ?? process.cwd());
      print(`ordeal ${command.join(' ')}`, await measure(comparison));
    } else for (const name of wanted) print(name, await measurements[name]!(comparison));
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

/** Builds a checkout's sources and fills the runtime's caches. */
async function warmUp(folders: readonly string[]): Promise<void> {
  for (const folder of folders) await timeCommand(folder, ['run', 'steady']);
}
