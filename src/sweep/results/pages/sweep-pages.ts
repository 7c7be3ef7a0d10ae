/**
 * Pages for the failures of a sweep. Its trials ran untraced; each that gets a page runs again with
 * a trace, which determinism makes the same trial.
 */

import { copyFileSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { traceVersion } from '../../../harness/trace/record.ts';
import { distinctFailures } from '../../../report/html/sweep-page.ts';
import type { Reproduce } from '../../../report/reporter.ts';
import type { RunRecord } from '../../../trial/run/result.ts';
import { hasStory } from '../../../trial/steps/stories.ts';
import { packageVersion } from '../../about.ts';
import { makeFolder } from '../../files/make-folder.ts';
import { problemOf } from '../../files/problem.ts';
import { describe } from '../../workers/describe.ts';
import type { Workers } from '../../workers/workers.ts';
import { firstDifferenceText, keepEvidence } from '../difference.ts';
import {
  historyName,
  pageTraceName,
  planName,
  replayFolder,
  resultName,
  runFolder,
} from '../output.ts';
import { runIn } from '../recorded-run.ts';
import { keptTrial } from '../result-folder.ts';
import { currentNote, digestOfFiles, saveNote } from '../reuse.ts';
import { openTraceFile } from '../trace-file.ts';
import { pageName, type Replayed, writeFailurePage } from './failure-file.ts';
import { summaryWith } from './summary.ts';

export interface PagesWanted {
  readonly directory: string;
  readonly records: readonly RunRecord[];
  readonly most: number;
  readonly reproduce: Reproduce;
}

/** One of each distinct failure first, then others, until there are enough. */
export function chosenForPages(records: readonly RunRecord[], most: number): RunRecord[] {
  const groups = distinctFailures(records.filter(({ violations }) => violations.length > 0));
  const firsts = groups.map(([first]) => first!);
  const others = groups.flatMap(([, ...rest]) => rest.filter(({ verdict }) => verdict === 'fail'));
  return [...firsts, ...others].slice(0, most);
}

export const replayDiffered = 'the replay differed from the original run';

export interface Written {
  readonly record: RunRecord;
  readonly page: string;
  /** Why there is none; null where there is. */
  readonly problem: string | null;
}

/** Tells of each page as soon as it stands. */
export async function* writePages(workers: Workers, wanted: PagesWanted): AsyncGenerator<Written> {
  for (const record of chosenForPages(wanted.records, wanted.most)) {
    const { scenario, seed } = record;
    const folder = replayFolder(wanted.directory, scenario, seed);
    yield { record, page: join(folder, pageName), problem: await pageFor(workers, wanted, record) };
  }
}

/** Whether `folder`, that of a replay, has the page of the result beside it. */
export function hasCurrentPage(folder: string, code: string, reproduce: string): boolean {
  const note = currentNote({ folder: join(folder, '..'), code }, 'page');
  return note?.reproduce === reproduce && note.digest === digestOfFiles(join(folder, pageName));
}

/** `code` is the digest of the scenario's code. Returns why there is no page, or null. */
async function writeReusablePage(replayed: Replayed, code: string): Promise<string | null> {
  const { folder, reproduce } = replayed;
  const problem = await writeFailurePage(replayed);
  const digest = problem === null && digestOfFiles(join(folder, pageName));
  if (digest) saveNote({ folder: join(folder, '..'), code }, 'page', { digest, reproduce });
  return problem;
}

/** For a trial that the sweep has already replayed. Returns why there is no page, or null. */
export async function pageFromTrace(replayed: Replayed, code: string): Promise<string | null> {
  const { folder } = replayed;
  try {
    makeFolder(folder);
    for (const file of [planName, resultName, historyName])
      copyFileSync(join(folder, '..', file), join(folder, file));
  } catch (error) {
    return problemOf(error);
  }
  return writeReusablePage(replayed, code);
}

/** Returns why there is no page, or null. */
export async function pageFor(
  workers: Workers,
  { directory, reproduce }: Pick<PagesWanted, 'directory' | 'reproduce'>,
  record: RunRecord,
): Promise<string | null> {
  const { scenario: name, seed } = record;
  const kept = keptTrial(runFolder(directory, name, seed));
  if (kept === null) return `the results of seed ${seed} were not saved`;
  const folder = replayFolder(directory, name, seed);
  const trace = join(folder, pageTraceName);
  try {
    makeFolder(folder);
    const { code, ...described } = await describe(workers, kept.scenario, true);
    const summary = summaryWith(described.summary, record.bug ?? null);
    const replayed = { record, folder, trace, reproduce: reproduce(record), summary };
    if (hasCurrentPage(folder, code, replayed.reproduce)) return null;
    if (record.realTime || record.apacheKafka) {
      if (existsSync(join(folder, pageName)) && runIn(folder)?.digest === record.digest)
        return null;
      // A replay from here would be another run, so the page shows this one without a trace.
      openTraceFile(trace, { is: 'trace', version: traceVersion, scenario: name, seed }).close();
      return await pageFromTrace(replayed, code);
    }
    const files = { folder, keeps: 'all', trace } as const;
    const { scenario, plan: planFile, strict, complete, bug = null } = kept;
    // The controls and replays of a tested story are not repeated. Only such a story has a line
    // from a stack.
    const isExplained =
      currentNote({ folder: join(folder, '..'), code }, 'explained') !== null ||
      record.violations.some(({ evidence }) => evidence.some((step) => 'isFromStack' in step));
    const request = {
      scenario,
      seed,
      planFile,
      strict,
      complete,
      bug,
      locates: !isExplained,
      files,
    };
    // With source lines in this run, a story needs no further replay. But recording them changes
    // the trial of a service that sends its stack traces.
    const options = { callSites: true, brokerChecks: true };
    const needsLines = !isExplained && record.violations.some(hasStory);
    let again = await workers.run(needsLines ? { ...request, options } : request);
    if (again.record.digest !== record.digest && record.violations.some(hasStory))
      again = await workers.run(needsLines ? request : { ...request, options });
    if (again.record.digest !== record.digest)
      return differenceOf(record, again.record, folder, trace);
    if (again.unsaved !== null) return again.unsaved;
    return await (isExplained
      ? pageFromTrace(replayed, code)
      : writeReusablePage({ ...replayed, record: again.record }, code));
  } catch (error) {
    return problemOf(error);
  } finally {
    rmSync(trace, { force: true });
  }
}

/** `folder` is that of the replay. The run of another release is expected to differ. */
function differenceOf(record: RunRecord, again: RunRecord, folder: string, trace: string): string {
  const first = { folder: join(folder, '..'), digest: record.digest };
  const second = { folder, digest: again.digest, trace };
  if (runIn(first.folder)?.ordealVersion !== packageVersion()) return replayDiffered;
  const inexact = record.inexact ?? again.inexact;
  return [
    `${replayDiffered}${inexact ? ` (${inexact})` : ''}.`,
    firstDifferenceText(first, second),
    keepEvidence(first.folder, first, second),
  ]
    .filter(Boolean)
    .join('\n  ');
}
