/**
 * Keeps what runs gave: `reports/<scenario>/<seed>/` with plan, result and history, below it
 * `replay/` with those of its latest replay, and `reports/latest/` with the newest sweep's reports.
 * What cannot be kept is told, and takes nothing else with it.
 */

import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import { TrialHistory } from '../../kafka-services/history.ts';
import { eventAsJson } from '../../kafka-services/observe/observed.ts';
import type { DigestRecording } from '../../sim/trace.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import type { Redact } from '../credentials.ts';
import { UsageError } from '../exit.ts';
import { plainName } from '../files/plain-name.ts';
import { problemOf } from '../files/problem.ts';
import { writeAside } from '../files/write-aside.ts';
import { eventsFile, eventsName } from './events-file.ts';
import { historyVersion } from './history-file.ts';
import { planText } from './plan-file.ts';
import { responsesFile } from './responses-file.ts';
import { type Origin, resultText } from './result-file.ts';

/** A trial with an injected bug has a folder of its own. */
export const runFolder = (
  directory: string,
  scenario: string,
  seed: string,
  bug: string | null = null,
): string =>
  join(directory, plainName(scenario), plainName(bug === null ? seed : `${seed}-${bug}`));

export const replayFolder = (...trial: Parameters<typeof runFolder>): string =>
  join(runFolder(...trial), 'replay');

export const planName = 'plan.json';
/** Beside it, when it was shrunk. */
export const smallestName = 'plan.min.json';

/** The trace of a replay, until its page is written. */
export const pageTraceName = '.trace.jsonl';

export const resultName = 'result.json';
export const historyName = 'history.jsonl.gz';

/** What came of a trial, and the name or path by which its scenario is found again. */
export interface KeptRun {
  /** By machine. Each becomes `<machine>.log`. */
  readonly nodeLogs?: ReadonlyMap<string, readonly string[]> | undefined;
  readonly file: string;
  readonly record: RunRecord;
  readonly plan: BasePlan;
  /** The trial ended at its first violation, so a replay has another digest. */
  readonly stoppedEarly?: boolean;
  /** The text of its responses file. */
  readonly responses?: string | undefined;
  readonly digests?: DigestRecording | null;
  readonly failedOn?: Origin | undefined;
}

/** BasePlan and result, as files of a folder. */
export const filesOf = ({
  file,
  record,
  plan,
  stoppedEarly,
  responses,
  failedOn,
}: KeptRun): Record<string, string> => ({
  [planName]: planText(plan, stoppedEarly ? '' : record.digest),
  [resultName]: resultText(file, record, failedOn),
  ...responsesFile(planName, responses),
});

/** Returns why the files could not be kept; null when they are. */
export function saveRun(
  folder: string,
  run: KeptRun,
  history?: TrialHistory,
  redact?: Redact,
): string | null {
  const logs = [...(run.nodeLogs ?? [])].map(([name, lines]) => [
    `${name}.log`,
    `${lines.join('\n')}\n`,
  ]);
  return writeAside(folder, {
    ...filesOf(run),
    ...Object.fromEntries(logs),
    ...(run.digests &&
      !run.record.realTime && { [eventsName]: eventsFile(run.record.digest, run.digests) }),
    [historyName]: gzipSync(historyLines(history, redact), { level: 1 }),
  });
}

export function saveDigests(file: string, digests: DigestRecording): void {
  writeFileSync(file, digests.toBytes());
}

/** One JSON value a line: a header, all sends, then all polls, then the final reads. */
function historyLines(
  history: TrialHistory = new TrialHistory(),
  redact: Redact = (value) => value,
): string {
  const lines = [
    { type: 'history', version: historyVersion },
    ...history.sends.map((send) => ({ type: 'send', ...send })),
    ...history.polls.map((poll) => ({ type: 'poll', ...poll })),
    ...history.operations.all.map((one) => ({ type: 'operation', ...one })),
    ...history.views.map((view) => ({ type: 'broker-view', ...view })),
    ...history.finalReads.map((read) => ({ type: 'final-read', ...read })),
    // The built-in workload alone is already described by its sends and polls.
    ...(history.othersWrite ? history.observed.events : []).map((event) => ({
      type: 'observed',
      ...eventAsJson(event),
    })),
  ];
  return `${lines.map((line) => JSON.stringify(redact(line))).join('\n')}\n`;
}

/** The one name beside those of scenarios in the folder of results. */
export const latest = 'latest';

/** Throws a UsageError where the place of the newest sweep's files is taken by something else. */
export function checkLatest(directory: string): void {
  const folder = join(directory, latest);
  const found = statSync(folder, { throwIfNoEntry: false });
  if (found === undefined || found.isDirectory()) return;
  throw new UsageError(
    `--output-dir: ${folder} is a file, but the latest results go there: move it, or use ` +
      'another directory',
  );
}

/**
 * Puts the newest sweep's files, such as `results.json`, into `<directory>/latest/`, in place of
 * the last one's. Returns why that could not be done; null when it was.
 */
export function saveLatest(
  directory: string,
  files: Readonly<Record<string, string>>,
): string | null {
  const folder = join(directory, latest);
  const problem = writeAside(folder, files);
  if (problem !== null) return problem;
  try {
    for (const name of readdirSync(folder))
      if (!Object.hasOwn(files, name)) rmSync(join(folder, name), { recursive: true, force: true });
    return null;
  } catch (error) {
    return problemOf(error);
  }
}
