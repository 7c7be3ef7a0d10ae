/** Reads what a replay has kept, for whoever tells of it. */
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { gunzipSync } from 'node:zlib';
import { NewerFormatError } from '../../base/format-version.ts';
import type { HistoryLine } from '../../report/export/jepsen.ts';
import type { Plan } from '../../trial/plan/plan.ts';
import { UsageError } from '../exit.ts';
import { checkHistoryVersion } from '../history-file.ts';
import { planName } from '../output.ts';
import { problemOf } from '../problem.ts';

export interface RunFiles {
  readonly plan: Plan;
  /** Lines of JSON: the records of the trace, but for the events of the kernel. */
  readonly trace: readonly string[];
  /** Lines of JSON: what clients did. */
  readonly history: readonly string[];
}

/** What clients did, from `history.jsonl.gz`. Throws a UsageError for what is none. */
export function readHistory(path: string): HistoryLine[] {
  try {
    const lines = gunzipSync(readFileSync(path)).toString().trimEnd().split('\n');
    checkHistoryVersion(JSON.parse(lines[0] || 'null'), path);
    return lines.map((line) => JSON.parse(line) as HistoryLine);
  } catch (error) {
    if (error instanceof NewerFormatError) throw new UsageError(error.message);
    throw new UsageError(`${path}: not a trial history: ${problemOf(error)}`);
  }
}

/** Throws what the file system throws. */
export function readRunFiles(folder: string, trace: string): RunFiles {
  const history = gunzipSync(readFileSync(join(folder, 'history.jsonl.gz'))).toString();
  return {
    plan: JSON.parse(readFileSync(join(folder, planName), 'utf8')) as Plan,
    trace: traceLines(trace),
    history: history.split('\n').filter((line) => /^{"type":"(send|poll|operation)"/.test(line)),
  };
}

const chunkBytes = 4 * 1024 * 1024;

/** Records but for events of the kernel. In pieces: a long trial's trace is longer than a string may be. */
export function traceLines(path: string): string[] {
  const handle = openSync(path, 'r');
  const decoder = new StringDecoder();
  const chunk = Buffer.alloc(chunkBytes);
  const lines: string[] = [];
  let rest = '';
  try {
    for (;;) {
      const read = readSync(handle, chunk, 0, chunkBytes, null);
      if (read === 0) return lines;
      const whole = (rest + decoder.write(chunk.subarray(0, read))).split('\n');
      rest = whole.pop()!;
      for (const line of whole)
        if (!line.includes('"is":"event"') && !line.startsWith('{"is":"trace"')) lines.push(line);
    }
  } finally {
    closeSync(handle);
  }
}
