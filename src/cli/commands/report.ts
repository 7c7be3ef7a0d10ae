/** `ordeal report`: pages that tell why, of one trial's results or of a whole sweep's. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { htmlReporter } from '../../report/html/sweep-page.ts';
import type { Reproduce, SweepEnd, SweepStart } from '../../report/reporter.ts';
import type { RunRecord } from '../../trial/runner/result.ts';
import { packageVersion } from '../about.ts';
import { exitCode, UsageError } from '../exit.ts';
import { interruption } from '../interruption.ts';
import { latest, planName, runFolder } from '../output.ts';
import { pageAssets } from '../pages/assets.ts';
import { indexName, pagesFrom } from '../pages/failure-file.ts';
import { writePages } from '../pages/sweep-pages.ts';
import { reproduceCommand } from '../reproduce.ts';
import { keptTrial } from '../result-folder.ts';
import { parseCount } from '../seeds.ts';
import { Workers } from '../work/workers.ts';
import { writeAside } from '../write-aside.ts';
import { replay } from './replay.ts';

export interface ReportFlags {
  readonly pages: string;
}

interface Sweep {
  readonly start: SweepStart;
  readonly end: SweepEnd;
}

export async function report(directory: string, flags: ReportFlags): Promise<number> {
  const most = parseCount(flags.pages, '--pages');
  const kept = keptTrial(directory);
  if (kept !== null) {
    const { scenario, seed, plan } = kept;
    const outputDir = join(directory, '..', '..');
    const flags = outputDir === 'reports' ? { seed, plan } : { seed, plan, outputDir };
    const code = await replay(scenario, flags);
    return code === exitCode.violated ? exitCode.ok : code;
  }
  const sweep = readSweep(directory);
  const reproduce = reproducer(directory);
  const folder = join(directory, latest);
  const reporter = htmlReporter(reproduce, pagesFrom(folder, directory), await pageAssets());
  reporter.begin(sweep.start);
  const problem = writeAside(folder, { [indexName]: pageOf(reporter, sweep) });
  if (problem !== null) throw new UsageError(`${folder}: ${problem}`);
  const workers = new Workers(1);
  const interrupt = interruption();
  interrupt.signal.addEventListener('abort', () => workers.kill());
  let isWhole = true;
  try {
    const { records } = sweep.end;
    for await (const written of writePages(workers, { directory, records, most, reproduce })) {
      if (interrupt.signal.aborted) return exitCode.interrupted;
      isWhole &&= written.problem === null;
      if (written.problem === null) process.stdout.write(`${written.page}\n`);
      else process.stderr.write(`ordeal: could not write ${written.page}: ${written.problem}\n`);
    }
    process.stdout.write(`${join(folder, indexName)}\n`);
    return isWhole ? exitCode.ok : exitCode.internal;
  } finally {
    workers.end();
    interrupt.release();
  }
}

/** Throws a UsageError where another version wrote results in another shape. */
function pageOf(reporter: ReturnType<typeof htmlReporter>, { start, end }: Sweep): string {
  try {
    return reporter.end(end);
  } catch (error) {
    const { version } = start;
    if (version === packageVersion()) throw error;
    throw new UsageError(
      `${join(end.outputDirectory, latest, 'results.json')}: written by ordeal ${version}, ` +
        `but this is ${packageVersion()}: run the sweep again`,
    );
  }
}

/** The command for a trial whose scenario its folder names. */
function reproducer(directory: string): Reproduce {
  return ({ scenario, seed }: RunRecord) => {
    const folder = runFolder(directory, scenario, seed);
    const file = keptTrial(folder)?.scenario ?? scenario;
    const outputDir = directory === 'reports' ? null : directory;
    return reproduceCommand(file, seed, join(folder, planName), outputDir);
  };
}

/** Throws a UsageError where there is no sweep, or what is there is none. */
function readSweep(directory: string): Sweep {
  const file = join(directory, latest, 'results.json');
  if (!existsSync(file))
    throw new UsageError(`${directory}: no results: found neither result.json nor ${file}`);
  try {
    const {
      runs,
      coverage = null,
      failures = [],
      replayed = [],
      idle = [],
      version,
      commit,
      runtime,
    } = JSON.parse(readFileSync(file, 'utf8'));
    const records = (runs as RunRecord[]).map((run) => ({ ...run, reason: run.reason ?? null }));
    const wallMs = records.reduce((sum, run) => sum + run.wallMs, 0);
    const scenarios = [...new Set(records.map(({ scenario }) => scenario))];
    return {
      start: { version, commit, runtime, scenarios, startedMs: 0, runs: records.length },
      end: {
        records,
        differences: null,
        failures,
        replayed,
        idle,
        coverage,
        wallMs,
        outputDirectory: directory,
        cut: null,
      },
    };
  } catch (error) {
    throw new UsageError(`${file}: not a sweep result: ${(error as Error).message}`);
  }
}
