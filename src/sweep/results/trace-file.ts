/** The file of a trace: JSON records, one a line, behind a header; written, and read again. */
import { closeSync, openSync, writeSync } from 'node:fs';
import type { ZodType } from 'zod';
import { explain } from '../../harness/scenario/input-error.ts';
import {
  factOf,
  recordOf,
  type TraceHeader,
  type TraceRecord,
  traceHeaderSchema,
  traceRecordSchema,
  traceVersion,
} from '../../harness/trace/record.ts';
import { printable } from '../../report/printable.ts';
import type { TraceEntry, TraceSink } from '../../sim/trace.ts';
import { isTabSeparated, TabSeparatedTrace } from '../../stored/tab-separated-trace.ts';
import { upgradedTraceLine } from '../../stored/trace.ts';
import { readFormatVersion } from '../../stored/version.ts';
import type { Redact } from '../credentials.ts';
import { UsageError } from '../exit.ts';
import { fileLines, type LineLimits, mebibyte } from '../files/file-lines.ts';
import { problemOf } from '../files/problem.ts';

export const traceLimits: LineLimits = { fileBytes: 64 * 1024 * mebibyte, lineBytes: 8 * mebibyte };

export interface TraceFile extends TraceSink {
  /** Why some of it is not in the file; null where all is. Twice is the same as once. */
  close(): string | null;
}

/**
 * Writes every entry as a line. Throws what the file system throws when it is opened; what goes
 * wrong later is told at the end, for a trial does not depend on who watches it.
 */
export function openTraceFile(
  path: string,
  header: TraceHeader,
  redact: Redact = (value) => value,
): TraceFile {
  const handle = openSync(path, 'w');
  // Many at once cost half of what they cost one by one, between events of the trial.
  const waiting: TraceEntry[] = [];
  let problem: string | null = null;
  let open = true;
  const attempt = (act: () => void): void => {
    try {
      if (problem === null) act();
    } catch (error) {
      problem = `--trace: ${path}: ${problemOf(error)}`;
    }
  };
  const flush = (): void => {
    let text = '';
    for (const entry of waiting) text += withinLimit(lineOf(entry, redact), entry);
    waiting.length = 0;
    attempt(() => writeAll(handle, text));
  };
  attempt(() => writeAll(handle, `${JSON.stringify(header)}\n`));
  return {
    write(entry) {
      if (waiting.push(entry) >= mostWaiting) flush();
    },
    close() {
      if (!open) return problem;
      open = false;
      flush();
      attempt(() => closeSync(handle));
      return problem;
    },
  };
}

const mostWaiting = 250;

/** Most of a trace is events of the kernel and requests: their lines are put together by hand. */
function lineOf(entry: TraceEntry, redact: Redact): string {
  const fact = factOf(entry);
  if (fact.is === 'observation' || fact.is === 'disk')
    return `${JSON.stringify(recordOf(entry))}\n`;
  if (fact.is !== 'event' && fact.is !== 'rpc')
    return `${JSON.stringify(redact(recordOf(entry)))}\n`;
  const place = `{"event":${entry.event},"atUs":${entry.time},"machine":"${entry.machine}"`;
  if (fact.is === 'event') {
    // Only an exit quotes text of a service.
    const what = fact.what.startsWith('exits') ? redact(fact.what) : fact.what;
    return `${place},"is":"event","kind":"${fact.kind}","what":${JSON.stringify(what)}}\n`;
  }
  const { step, peer, api, version, correlationId, errors, failure } = fact;
  const wrong = errors.length === 0 ? '[]' : JSON.stringify(errors);
  const why = failure === null ? 'null' : `"${failure}"`;
  return `${place},"is":"rpc","step":"${step}","peer":"${peer}","api":"${api}","version":${version},"correlationId":${correlationId},"errors":${wrong},"failure":${why}}\n`;
}

/** A service can log a line of any length, and the trace must stay readable. */
function withinLimit(line: string, { event, time: atUs, machine }: TraceEntry): string {
  const { lineBytes } = traceLimits;
  if (line.length * 3 <= lineBytes || Buffer.byteLength(line) <= lineBytes) return line;
  const label = `truncated record of ${line.length} characters`;
  const note = { event, atUs, machine, is: 'note', label, detail: line.slice(0, 4096) };
  return `${JSON.stringify(note)}\n`;
}

/** A write to a disk that fills up, or to a pipe, may take less than it was given. */
function writeAll(handle: number, text: string): void {
  const bytes = Buffer.from(text);
  for (let done = 0; done < bytes.length;) done += writeSync(handle, bytes, done);
}

/** The records of a file, validated, in their order. Throws a UsageError that names the line. */
export function* readTraceFile(path: string, limits = traceLimits): Generator<TraceRecord> {
  if (path.endsWith('.gz'))
    throw new UsageError(
      `${path}: this is a history: export it with --to json or --to edn, or use ordeal ` +
        'replay to write a trace',
    );
  yield* eachLine(path, limits, (line) => validated(traceRecordSchema, JSON.parse(line)));
}

/**
 * The records as lines of JSON, without the simulator's own events. Only the header is validated,
 * which makes this several times faster than `readTraceFile`. Throws a UsageError.
 */
export const streamTraceLines = (path: string, limits = traceLimits): Generator<string> =>
  eachLine(path, limits, (line) => (line.includes('"is":"event"') ? null : line));

/** Passes each record to `read` as a line of JSON, whichever format the file has. */
function* eachLine<T>(
  path: string,
  limits: LineLimits,
  read: (line: string) => T | null,
): Generator<T> {
  let number = 0;
  let version: number | undefined;
  let old: TabSeparatedTrace | null = null;
  const convert = (line: string): T | null => {
    if (number === 1 && isTabSeparated(line)) old = new TabSeparatedTrace();
    if (old !== null) {
      const record = old.recordOf(line);
      if (record === null) throw new Error('expected event, seconds, machine and text');
      return read(upgradedTraceLine(JSON.stringify(record)));
    }
    if (number > 1) return read(version === traceVersion ? line : upgradedTraceLine(line));
    const header: unknown = JSON.parse(line);
    version = readFormatVersion(header, 'the trace', traceVersion);
    validated(traceHeaderSchema, header);
    return null;
  };
  try {
    for (const line of fileLines(path, limits)) {
      const value = convert(++number === 1 ? line.replace(/^\uFEFF/, '') : line);
      if (value !== null) yield value;
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const where = number === 0 ? path : `${path}: line ${number}`;
    const kind = error instanceof SyntaxError ? 'not JSON: ' : '';
    throw new UsageError(`${where}: ${kind}${printable((error as Error).message.slice(0, 2_000))}`);
  }
  if (number === 0) throw new UsageError(`${path}: the file is empty`);
}

function validated<T>(schema: ZodType<T>, value: unknown): T {
  const result = schema.safeParse(value);
  if (!result.success) throw new Error(explain(result.error, value));
  return result.data;
}
