import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import reference from '../scenarios/reference.ts';
import { traceVersion } from '../src/harness/trace/record.ts';
import { openTraceFile } from '../src/sweep/results/trace-file.ts';
import { runTrial } from '../src/sweep/trial/steps.ts';
import type { BenchRow } from './row.ts';

const scenario = { ...reference, phases: { ...reference.phases, chaosMs: 12_000 } };
const warmUpPairs = 2;

/**
 * What a full trace costs. Trials with and without one take turns, and their processor time is
 * compared, so that a busy machine slows both alike.
 */
export async function benchTrace(pairs: number): Promise<BenchRow[]> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const [plain, traced]: [number[], number[]] = [[], []];
  try {
    for (let pair = 0; pair < pairs + warmUpPairs; pair++) {
      const seed = String(1 + (pair % 3));
      for (const times of [plain, traced]) {
        const begun = process.cpuUsage();
        const header = {
          is: 'trace',
          version: traceVersion,
          scenario: scenario.name,
          seed,
        } as const;
        const trace = times === plain ? null : openTraceFile(join(folder, 'trace'), header);
        await runTrial(scenario, seed, { trace });
        trace?.close();
        const { user, system } = process.cpuUsage(begun);
        if (pair >= warmUpPairs) times.push(user + system);
      }
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  const name = 'a trial with its full trace, to one without';
  const value = middle(traced) / middle(plain);
  return [{ name, value, unit: '× of CPU', target: 2, atMost: true }];
}

const middle = (times: number[]): number =>
  times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)]!;
