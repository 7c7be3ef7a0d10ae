/** `latest/last-failed.json`: the trials that `--last-failed` runs, with their scenario files. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { Files } from '../../report/blob.ts';
import { problemsOf } from '../../report/outcome.ts';
import { runKey, type SweepEnd, type SweepStart } from '../../report/reporter.ts';
import { resultVersion } from '../../stored/result.ts';
import { NewerFormatError, readFormatVersion } from '../../stored/version.ts';
import { UsageError } from '../exit.ts';
import { problemOf } from '../files/problem.ts';
import { readLimited } from '../files/read-limited.ts';
import { latest, resultName, runFolder } from '../results/output.ts';
import { keptTrial } from '../results/result-folder.ts';
import { stockScenarioNames } from '../scenarios.ts';
import { isOfShard, type Shard } from '../seeds.ts';
import type { DescribedScenario } from '../workers/described.ts';
import { nameSchema, seedSchema } from './record-schema.ts';
import type { Selection } from './requests.ts';

const fileName = 'last-failed.json';
const version = 1;
const mostMiB = 256;

const failedSchema = z.object({
  scenario: nameSchema,
  /** Null for a known failure, which is replayed from the store. */
  seed: seedSchema.nullable(),
  /** The name or path that loads the scenario; null if an earlier release did not record it. */
  file: z.string().nullable(),
});
const lastFailedSchema = z.object({
  failed: z.array(failedSchema),
  /** False if the sweep has a problem that `failed` does not show, such as an interruption. */
  isComplete: z.boolean(),
});

export type FailedRun = z.output<typeof failedSchema>;
export type LastFailed = z.output<typeof lastFailedSchema>;

/** `before`: earlier failures. Those that this sweep did not run again stay on the list. */
export function lastFailedFile(
  start: SweepStart,
  end: SweepEnd,
  before: readonly FailedRun[],
): Files {
  const files = new Map(start.identity?.scenarios.map(({ name, file }) => [name, file]));
  const ran = new Set(end.records.map(runKey));
  const isLeft = ({ scenario, seed }: FailedRun): boolean =>
    seed === null
      ? !files.has(scenario) || end.cut === 'interrupted'
      : !ran.has(runKey({ scenario, seed }));
  const now = notPassed({ ...end, runs: end.records }).map((run) => ({
    ...run,
    file: files.get(run.scenario) ?? null,
  }));
  const isComplete = problemsOf(end).every(({ kind }) => kind === 'known failure');
  const stored = { version, isComplete, failed: [...before.filter(isLeft), ...now] };
  return { [fileName]: `${JSON.stringify(stored)}\n` };
}

const runSchema = z.object({ scenario: nameSchema, seed: seedSchema });
const resultsSchema = z.object({
  runs: z.array(runSchema.extend({ verdict: z.string() })).readonly(),
  differences: z.array(runSchema).readonly().nullish(),
  replayed: z
    .array(z.object({ scenario: nameSchema, outcome: z.string(), muted: z.string().nullable() }))
    .readonly()
    .default([]),
  cut: z.string().nullish(),
});

function notPassed(results: z.output<typeof resultsSchema>): Omit<FailedRun, 'file'>[] {
  const { runs, differences, replayed } = results;
  const trials = [...runs.filter(({ verdict }) => verdict !== 'pass'), ...(differences ?? [])];
  const known = replayed.filter(
    ({ outcome, muted }) => outcome === 'still fails' && muted === null,
  );
  return [
    ...trials.map(({ scenario, seed }) => ({ scenario, seed })),
    ...known.map(({ scenario }) => ({ scenario, seed: null })),
  ];
}

/** Throws a UsageError if there was no sweep. Earlier releases wrote only `results.json`. */
export function readLastFailed(directory: string): LastFailed {
  const own = join(directory, latest, fileName);
  const file = existsSync(own) ? own : join(directory, latest, 'results.json');
  if (!existsSync(file))
    throw new UsageError(`--last-failed: ${file} does not exist: run without --last-failed first`);
  try {
    const stored: unknown = JSON.parse(readLimited(file, mostMiB));
    if (file === own) {
      readFormatVersion(stored, file, version);
      return lastFailedSchema.parse(stored);
    }
    const { formatVersion = 0 } = Object(stored);
    readFormatVersion({ version: formatVersion }, file, resultVersion);
    const results = resultsSchema.parse(stored);
    const failed = notPassed(results).map((run) => ({ ...run, file: keptFile(directory, run) }));
    return { failed, isComplete: results.runs.length > 0 && results.cut !== 'interrupted' };
  } catch (error) {
    if (error instanceof NewerFormatError || error instanceof UsageError) throw error;
    throw new UsageError(`--last-failed: ${file}: ${problemOf(error)}`);
  }
}

function keptFile(directory: string, { scenario, seed }: Omit<FailedRun, 'file'>): string | null {
  try {
    const result = join(runFolder(directory, scenario, seed ?? '1'), resultName);
    return z.object({ file: z.string() }).parse(JSON.parse(readLimited(result, mostMiB))).file;
  } catch {
    return null;
  }
}

/** The `--bug` with which the trials failed. Without that flag they would pass. */
export function bugOfFailed({ failed }: LastFailed, directory: string): { bug?: string } {
  const run = failed.findLast(({ seed }) => seed !== null);
  const bug = run && keptTrial(runFolder(directory, run.scenario, run.seed!))?.bug;
  return bug ? { bug } : {};
}

/** The scenarios to load when the user names none. Throws a UsageError if a file is unknown. */
export function filesOfFailed({ failed }: LastFailed): string[] {
  const files = new Map<string, string | null>();
  for (const { scenario, file } of failed) files.set(scenario, files.get(scenario) ?? file);
  return [...files].map(([scenario, file]) => {
    if (file !== null || stockScenarioNames().includes(scenario)) return file ?? scenario;
    throw new UsageError(
      `--last-failed: ${scenario} failed, but its file was not recorded: name the file, as in ` +
        `run scenarios/${scenario}.ts --last-failed`,
    );
  });
}

/** The failed seeds of these scenarios. A selection without seeds replays known failures only. */
export function failedSelections(
  { failed }: LastFailed,
  scenarios: readonly DescribedScenario[],
  shard: Shard | null,
): Selection[] {
  return scenarios.flatMap((scenario) => {
    const own = failed.filter((run) => run.scenario === scenario.name);
    const all = [...new Set(own.flatMap(({ seed }) => seed ?? []))];
    const seeds = all.filter((seed) => shard === null || isOfShard(seed, shard));
    return own.length === 0 ? [] : [{ scenario, seeds }];
  });
}
