/** Measures the working tree and another commit in turn. A ratio is the median of five pairs. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../src/sweep/self.ts';
import { median } from '../cost.ts';
import { type BenchRow, print } from '../row.ts';
import { checkOut, startRunner, timeCommand } from './checkout.ts';

const pairs = 5;
const warmUpSeeds = [1001, 1002, 1003];
const commands: Readonly<Record<string, readonly string[]>> = {
  start: ['run', 'steady'],
  shrink: ['shrink', 'acks-one-loses-writes', '--seed', '1'],
};

export const comparisons: readonly string[] = [
  ...['kafkajs-chaos', 'group-steady', 'group-chaos', 'reference', 'swarm'],
  ...Object.keys(commands),
];

/** Null if this repository has no such commit. */
export function resolveCommit(name: string): string | null {
  const words = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`];
  return spawnSync('git', words, { cwd: packageRoot, encoding: 'utf8' }).stdout?.trim() || null;
}

/** `seeds`: the trials of each side in one pair. */
export async function compare(
  commit: string,
  wanted: readonly string[],
  seeds: number,
): Promise<void> {
  const other = mkdtempSync(join(tmpdir(), 'ordeal-against-'));
  const roots = [other, packageRoot];
  // Children would inherit tsx, which slows every import.
  process.execArgv = [];
  try {
    checkOut(commit, other);
    // This builds the sources and fills the runtime's caches.
    for (const root of roots) await timeCommand(root, commands.start!);
    for (const name of wanted) {
      const words = commands[name];
      if (words === undefined) print(name, await compareTrials(roots, name, seeds));
      else print(words.join(' '), await inPairs('s', (side) => timeCommand(roots[side]!, words)));
    }
  } finally {
    rmSync(other, { recursive: true, force: true });
  }
}

async function compareTrials(roots: string[], name: string, seeds: number): Promise<BenchRow[]> {
  const runners = await Promise.all(roots.map((root) => startRunner(root, name)));
  try {
    await Promise.all(runners.map((runner) => runner.run(warmUpSeeds)));
    return await inPairs('s of CPU per trial', async (side, pair) => {
      const own = Array.from({ length: seeds }, (_, at) => pair * seeds + at + 1);
      return (await runners[side]!.run(own)) / seeds;
    });
  } finally {
    for (const runner of runners) runner.stop();
  }
}

/** Side 0 is the other commit. The sides take turns to go first. */
export async function inPairs(
  unit: string,
  secondsOf: (side: number, pair: number) => Promise<number>,
): Promise<BenchRow[]> {
  const seconds: [number[], number[]] = [[], []];
  for (let pair = 0; pair < pairs; pair++)
    for (const side of [pair % 2, 1 - (pair % 2)]) seconds[side]!.push(await secondsOf(side, pair));
  const [theirs, ours] = seconds;
  const ratios = theirs.map((one, pair) => one / ours[pair]!);
  const range = [Math.min, Math.max].map((end) => end(...ratios).toFixed(2)).join(' to ');
  return [
    { name: 'that commit', value: median(theirs), unit },
    { name: 'this tree', value: median(ours), unit },
    { name: 'relative speed', value: median(ratios), unit: `× (${range})` },
  ];
}
