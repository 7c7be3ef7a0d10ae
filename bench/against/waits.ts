/** How long a user waits for a command, as the CPU of all its processes. It needs Linux. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../src/sweep/self.ts';
import type { BenchRow } from '../row.ts';
import { ordealOf } from './checkout.ts';
import type { Measurement } from './measurements.ts';
import { inPairs } from './pairs.ts';

interface Used {
  readonly code: number;
  readonly cpuS: number;
  /** Until the first story was printed. Null if there was none. */
  readonly storyS: number | null;
}

interface Command {
  readonly words: readonly string[];
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Any other exit code ends the benchmark. Default: 0 and 1. */
  readonly code?: number;
}

const unit = 's of CPU';

/** `root` is a checkout, or a project that has the package. */
function cpuOf(root: string, { words, cwd = root, env, code }: Command): Used {
  const output = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const meter = [join(import.meta.dirname, 'cpu.py'), process.execPath, ordealOf(root)];
  try {
    const text = execFileSync('python3', [...meter, ...words, '--output-dir', output], {
      cwd,
      env: { ...process.env, ...env },
      encoding: 'utf8',
    });
    const used: Used = JSON.parse(text);
    if (code === undefined ? used.code > 1 : used.code !== code)
      throw new Error(`ordeal ${words.join(' ')} exited with ${used.code} in ${root}`);
    return used;
  } finally {
    rmSync(output, { recursive: true });
  }
}

const named = (name: string, rows: readonly BenchRow[]): BenchRow[] =>
  rows.map((row) => ({ ...row, name: `${name}: ${row.name}` }));

/** The rows of a command's exit, after those of its story if it prints one on both sides. */
async function waitsFor(pairs: number, run: (side: number) => Used): Promise<BenchRow[]> {
  const stories: (number | null)[][] = [[], []];
  const exit = await inPairs(pairs, unit, async (side) => {
    const { cpuS, storyS } = run(side);
    stories[side]!.push(storyS);
    return cpuS;
  });
  if (stories.flat().includes(null)) return exit;
  const story = await inPairs(pairs, unit, async (side, pair) => stories[side]![pair]!);
  return [...named('story', story), ...named('exit', exit)];
}

/** A command of the installed package, in the README's example. */
export const inExample =
  (...words: string[]): Measurement =>
  async ({ projects, pairs }) => {
    const folders = await projects();
    return waitsFor(pairs, (side) => cpuOf(folders[side]!, { words }));
  };

/** A command of each checkout, in the folder `cwd`. */
export const anyCommand =
  (words: readonly string[], cwd: string): Measurement =>
  ({ checkouts, pairs }) =>
    waitsFor(pairs, (side) => cpuOf(checkouts[side]!, { words, cwd }));

const builds = {
  go: 'go build -trimpath -buildvcs=false',
  java: 'mvn --batch-mode --quiet package',
  python: 'python3 -m pip install --quiet --target "$PYTHONPATH" -r requirements.txt',
};

/** Seed 1 of a real-process example with its bug, in multiples of that seed without the bug. */
export const failingSeed =
  (language: keyof typeof builds): Measurement =>
  async ({ checkouts, pairs }) => {
    const cwd = join(packageRoot, 'examples/real-processes', language);
    const env = language === 'python' ? { PYTHONPATH: join(cwd, '.venv/packages') } : {};
    execFileSync('sh', ['-c', builds[language]], { cwd, env: { ...process.env, ...env } });
    const words = ['run', `${language}-billing.ts`, '--seed', '1', '-j', '1', '--no-shrink'];
    const passing = (side: number): number =>
      cpuOf(checkouts[side]!, { words, cwd, env, code: 0 }).cpuS;
    // Neither side is to pay for building the supervisor or a snapshot.
    for (const side of checkouts.keys()) passing(side);
    return inPairs(pairs, 'passing seeds', async (side) => {
      const failing = cpuOf(checkouts[side]!, { words, cwd, env: { ...env, BUG: '1' }, code: 1 });
      return failing.cpuS / passing(side);
    });
  };
