/** `ordeal report`: pages that tell why, of one trial's results or of a whole sweep's. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { htmlReporter } from '../../report/html/sweep-page.ts';
import { printable } from '../../report/printable.ts';
import type { Reproduce, SweepEnd, SweepStart } from '../../report/reporter.ts';
import { describeFailure } from '../../report/terminal.ts';
import { packageVersion } from '../../sweep/about.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { writeAside } from '../../sweep/files/write-aside.ts';
import { otherArchitecture } from '../../sweep/results/foreign-failure.ts';
import { latest, planName, resultName, runFolder } from '../../sweep/results/output.ts';
import { pageAssets } from '../../sweep/results/pages/assets.ts';
import { indexName, pageName, pagesFrom } from '../../sweep/results/pages/failure-file.ts';
import {
  chosenForPages,
  hasCurrentPage,
  replayDiffered,
  writePages,
} from '../../sweep/results/pages/sweep-pages.ts';
import { reportCommand, reproduceCommand, withFlagsOf } from '../../sweep/results/reproduce.ts';
import { readResult, readSweepResults } from '../../sweep/results/result-file.ts';
import { keptTrial, UnknownScenarioFile } from '../../sweep/results/result-folder.ts';
import { parseCount } from '../../sweep/seeds.ts';
import { addSpare, takeWorker } from '../../sweep/workers/spare-workers.ts';
import { withWorkers } from '../../sweep/workers/with-workers.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import type { RunRecord } from '../../trial/run/result.ts';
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
    const { scenario, seed, plan, strict = false, complete = false, bug } = kept;
    const outputDir = join(directory, '..', '..');
    if (await reusesPage(directory, scenario, outputDir)) return exitCode.ok;
    const flags = outputDir === 'reports' ? { seed, plan } : { seed, plan, outputDir };
    const code = await replay(scenario, { ...flags, strict, complete, ...(bug && { bug }) });
    return code === exitCode.violated ? exitCode.ok : code;
  }
  const sweep = readSweep(directory);
  const reproduce = reproducer(directory);
  const folder = join(directory, latest);
  const reporter = htmlReporter(reproduce, pagesFrom(folder, directory), await pageAssets());
  reporter.begin(sweep.start);
  const problem = writeAside(folder, { [indexName]: reporter.end(sweep.end) });
  if (problem !== null) throw new UsageError(`${folder}: ${problem}`);
  const workers = new Workers(1);
  let isWhole = true;
  return withWorkers([workers], async (interrupted) => {
    const { version } = sweep.start;
    const withoutPage = (record: RunRecord, why: string): void => {
      const failure = describeFailure(record, reproduce(record));
      process.stdout.write(
        `${failure}This is the recorded result. It gets no page, because ${why}.\n`,
      );
    };
    const records: RunRecord[] = [];
    for (const record of chosenForPages(sweep.end.records, most)) {
      const other = otherArchitecture(record.toolchain);
      if (other !== undefined) {
        withoutPage(record, `it ran on ${other}, and digests differ between architectures`);
        const command = reportCommand(runFolder(directory, record.scenario, record.seed));
        process.stdout.write(`For a page of its plan as this host runs it: ${command}\n`);
      } else if (scenarioOf(directory, record) !== null) records.push(record);
      else withoutPage(record, `${record.scenario}.ts is neither here nor in scenarios/`);
    }
    for await (const written of writePages(workers, { directory, records, most, reproduce })) {
      if (interrupted.aborted) return exitCode.interrupted;
      if (written.problem === replayDiffered && version !== packageVersion()) {
        const versions = `Ordeal ${packageVersion()} runs this seed differently than ${printable(version)}`;
        withoutPage(written.record, versions);
        const { scenario, seed } = written.record;
        const command = reportCommand(runFolder(directory, scenario, seed));
        process.stdout.write(`For a page of its plan as this release runs it: ${command}\n`);
        continue;
      }
      isWhole &&= written.problem === null;
      if (written.problem === null) process.stdout.write(`${written.page}\n`);
      else process.stderr.write(`ordeal: could not write ${written.page}: ${written.problem}\n`);
    }
    process.stdout.write(`${join(folder, indexName)}\n`);
    return isWhole ? exitCode.ok : exitCode.internal;
  });
}

/** Prints a trial's failure and the path of its page, if the page that its sweep wrote is current. */
async function reusesPage(trial: string, scenario: string, directory: string): Promise<boolean> {
  const folder = join(trial, 'replay');
  if (!existsSync(join(folder, pageName))) return false;
  const { record } = readResult(join(trial, resultName));
  const reproduce = reproducer(directory)(record);
  const worker = takeWorker();
  // A replay reports what is wrong with the scenario.
  const described = await worker.request('describe', scenario, 30).catch(() => null);
  addSpare(worker);
  if (described === null || !hasCurrentPage(folder, described.code, reproduce)) return false;
  process.stdout.write(`${describeFailure(record, reproduce)}report: ${join(folder, pageName)}\n`);
  return true;
}

/** Null if the results are of format 1 and the scenario's file cannot be found. */
function scenarioOf(directory: string, { scenario, seed }: RunRecord): string | null {
  try {
    return keptTrial(runFolder(directory, scenario, seed))?.scenario ?? scenario;
  } catch (error) {
    if (error instanceof UnknownScenarioFile) return null;
    throw error;
  }
}

/** The command for a trial whose scenario its folder names. */
function reproducer(directory: string): Reproduce {
  return (record: RunRecord) => {
    const { scenario, seed } = record;
    const folder = runFolder(directory, scenario, seed);
    const file = scenarioOf(directory, record) ?? `${scenario}.ts`;
    const outputDir = directory === 'reports' ? null : directory;
    const plan = join(folder, planName);
    return withFlagsOf(record, reproduceCommand(file, seed, plan, outputDir, record.bug));
  };
}

/** Throws a UsageError where there is no sweep, or what is there is none. */
function readSweep(directory: string): Sweep {
  const file = join(directory, latest, 'results.json');
  if (!existsSync(file))
    throw new UsageError(`${directory}: no results: found neither result.json nor ${file}`);
  const { version, commit, runtime, ...stored } = readSweepResults(file);
  const { records } = stored;
  const wallMs = records.reduce((sum, run) => sum + run.wallMs, 0);
  const scenarios = [...new Set(records.map(({ scenario }) => scenario))];
  return {
    start: { version, commit, runtime, scenarios, startedMs: 0, runs: records.length },
    end: { ...stored, wallMs, outputDirectory: directory },
  };
}
