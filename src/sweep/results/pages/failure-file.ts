/** Writes the page of one replayed trial beside its results. */
import { readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import type { Explanation } from '../../../harness/search/explain/explanation.ts';
import type { TraceRecord } from '../../../harness/trace/record.ts';
import { atCommit } from '../../../report/format.ts';
import { failurePage, focusOf } from '../../../report/html/failure-page.ts';
import type { PageOf } from '../../../report/html/sweep-page.ts';
import { noStory, type Story } from '../../../report/story/moment.ts';
import { storyOf } from '../../../report/story/story.ts';
import type { RunRecord, ViolationReport } from '../../../trial/run/result.ts';
import type { Plan } from '../../../trial/scenario/plan.ts';
import { about } from '../../about.ts';
import { mebibyte, sizeText } from '../../files/file-lines.ts';
import { problemOf } from '../../files/problem.ts';
import { writeAside } from '../../files/write-aside.ts';
import { planName } from '../output.ts';
import { streamTraceLines } from '../trace-file.ts';
import { pageAssets } from './assets.ts';
import { historyBetween } from './run-files.ts';
import { traceWindow } from './trace-window.ts';

export const pageName = 'report.html';
/** The page of a sweep, among the newest sweep's files. */
export const indexName = 'index.html';

/** Links from a page in one folder to those of trials, whose results lie in another. */
export function pagesFrom(folder: string, directory: string): PageOf {
  const way = relative(folder, directory).split(sep).filter(Boolean);
  return ({ scenario, seed }) =>
    [...way, scenario, seed, 'replay', pageName].map(encodeURIComponent).join('/');
}

export interface Replayed {
  readonly record: RunRecord;
  /** Where plan and history are, and where the page goes. */
  readonly folder: string;
  readonly trace: string;
  readonly reproduce: string;
  /** What happens in the scenario, in a sentence. */
  readonly summary: string;
  /** What the failure needs, where that was looked for. */
  readonly explanation?: Explanation;
}

/** The story of a violation, from the file of a trace. Throws a UsageError. */
export const storyFrom = (violation: ViolationReport, trace: string): Story =>
  storyOf(violation, recordsIn(trace));

function* recordsIn(trace: string): Generator<TraceRecord> {
  for (const line of streamTraceLines(trace)) yield JSON.parse(line) as TraceRecord;
}

/** How much of a trace a page keeps in full. */
export const pageTraceBytes = 48 * mebibyte;

/** Returns why the page could not be written; null when it was. */
export async function writeFailurePage(
  replayed: Replayed,
  traceBytes = pageTraceBytes,
): Promise<string | null> {
  try {
    return writeAside(replayed.folder, { [pageName]: await pageOf(replayed, traceBytes) });
  } catch (error) {
    return `${join(replayed.folder, pageName)}: ${problemOf(error)}`;
  }
}

async function pageOf(replayed: Replayed, traceBytes: number): Promise<string> {
  const { record, folder, trace, reproduce, summary, explanation } = replayed;
  const { workload } = JSON.parse(readFileSync(join(folder, planName), 'utf8')) as Partial<Plan>;
  const [violation] = record.violations;
  const story = violation === undefined ? noStory : storyFrom(violation, trace);
  const focusUs = focusOf({ record, story }).atUs;
  const { lines, places, span } = traceWindow(streamTraceLines(trace), focusUs, traceBytes);
  const { fromUs = 0, toUs = Number.POSITIVE_INFINITY } = span ?? {};
  const history = await historyBetween(join(folder, 'history.jsonl.gz'), fromUs, toUs, traceBytes);
  const moments = story.moments.map((one) => ({ ...one, place: places.indexOf(one.place) }));
  const { version, commit, runtime } = about();
  return failurePage({
    record,
    story: { ...story, moments },
    summary,
    reproduce,
    explanation: explanation ?? null,
    madeBy: `ordeal ${version}${atCommit(commit)} on ${runtime}`,
    payload: await compressed(payloadOf(workload?.consumers ?? 0, lines, history)),
    ...(span === null ? {} : { window: { ...span, limit: sizeText(traceBytes) } }),
    assets: await pageAssets(),
  });
}

/** The payload's JSON, in pieces. */
function* payloadOf(
  consumers: number,
  trace: readonly string[],
  history: readonly string[],
): Generator<string> {
  yield `{"consumers":${consumers}`;
  for (const [name, lines] of Object.entries({ trace, history })) {
    yield `,"${name}":[`;
    for (let at = 0; at < lines.length; at += 2_000)
      yield `${at === 0 ? '' : ','}${lines.slice(at, at + 2_000).join()}`;
    yield ']';
  }
  yield '}';
}

async function compressed(pieces: Iterable<string>): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of Readable.from(pieces).pipe(createGzip({ level: 4 })))
    chunks.push(chunk);
  return Buffer.concat(chunks).toString('base64');
}
