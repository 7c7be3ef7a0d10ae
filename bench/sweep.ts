import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe } from '../src/sweep/workers/describe.ts';
import { Workers } from '../src/sweep/workers/workers.ts';
import type { BenchRow } from './row.ts';

const launcher = resolve(import.meta.dirname, '../bin/ordeal.js');

/** The command as a user has it: how soon it has a result, and what a second worker is worth. */
export async function benchSweep(seeds: number): Promise<BenchRow[]> {
  const perMinute = async (workers: string): Promise<number> => {
    const { wallMs } = await swept('reference', '--runs', String(seeds), '-j', workers);
    return (seeds * 60_000) / wallMs;
  };
  const [one, two] = [await perMinute('1'), await perMinute('2')];
  const first = [await swept('steady', '-j', '1'), await swept('steady', '-j', '1')];
  const firstMs = Math.min(...first.map((run) => run.firstMs));
  return [
    { name: 'reference, seeds a minute in one worker', value: one, unit: '' },
    { name: 'the same in two, times as many', value: two / one, unit: '×', target: 1.9 },
    { name: 'first result of a run', value: firstMs / 1000, unit: 's', target: 1.5, atMost: true },
    {
      name: 'a trial of a warm worker, beside the trial itself',
      value: await besideTrialMs(),
      unit: 'ms',
      target: 5,
      atMost: true,
    },
  ];
}

/** Runs it to its end; a result is told by a tick. */
function swept(...words: string[]): Promise<{ readonly firstMs: number; readonly wallMs: number }> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const flags = ['--reporter', 'verbose', '--output-dir', folder];
  const begun = performance.now();
  let firstMs = Infinity;
  const child = spawn(process.execPath, [launcher, 'run', ...words, ...flags], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  child.stdout.on('data', (text) => {
    if (String(text).includes('✓')) firstMs = Math.min(firstMs, performance.now() - begun);
  });
  return new Promise((resolve) => {
    child.once('close', () => {
      rmSync(folder, { recursive: true });
      resolve({ firstMs, wallMs: performance.now() - begun });
    });
  });
}

const rounds = 20;

/** From the question to the answer, without what the trial itself took. */
async function besideTrialMs(): Promise<number> {
  const workers = new Workers(1);
  const { file } = await describe(workers, 'steady');
  let least = Infinity;
  for (let seed = 1; seed <= rounds; seed++) {
    const begun = performance.now();
    const { record } = await workers.run({ scenario: file, locates: true, seed: String(seed) });
    least = Math.min(least, performance.now() - begun - record.wallMs);
  }
  workers.end();
  // A trial's time is told in whole milliseconds.
  return Math.max(0, least);
}
