/** Reads what a replay has stored, for reports and exports. */

import type { HistoryLine } from '../../../report/export/jepsen.ts';
import { NewerFormatError } from '../../../stored/version.ts';
import { UsageError } from '../../exit.ts';
import { gzipLines, type LineLimits, mebibyte, sizeText } from '../../files/file-lines.ts';
import { problemOf } from '../../files/problem.ts';
import { checkHistoryVersion } from '../history-file.ts';
import { streamTraceLines } from '../trace-file.ts';

export const historyLimits: LineLimits = { fileBytes: 512 * mebibyte, lineBytes: 8 * mebibyte };

/** The sends and polls in `history.jsonl.gz`. Throws a UsageError. */
export async function readHistory(path: string, limits = historyLimits): Promise<HistoryLine[]> {
  const lines: HistoryLine[] = [];
  await forEachInHistory(path, limits, (line) => {
    if (line.type === 'send' || line.type === 'poll') lines.push(line);
  });
  return lines;
}

/** The sends, polls and operations that began in a time span, as JSON, up to `limit` characters. */
export async function historyBetween(
  path: string,
  fromUs: number,
  toUs: number,
  limit: number,
): Promise<string[]> {
  const lines: string[] = [];
  let size = 0;
  await forEachInHistory(path, historyLimits, (line) => {
    if (line.type !== 'send' && line.type !== 'poll' && line.type !== 'operation') return;
    const atUs = line.type === 'poll' ? line.atUs : (line as { invokedUs: number }).invokedUs;
    if (atUs < fromUs || atUs > toUs || size > limit) return;
    const text = JSON.stringify(line);
    size += text.length;
    lines.push(text);
  });
  return lines;
}

async function forEachInHistory(
  path: string,
  limits: LineLimits,
  visit: (line: HistoryLine) => void,
): Promise<void> {
  let number = 0;
  try {
    for await (const batch of gzipLines(path, limits)) {
      for (const text of batch) {
        // Without a header line, an empty history was one empty line.
        if (++number === 1 && text === '') continue;
        const line = JSON.parse(text);
        if (number === 1) checkHistoryVersion(line, path);
        if (typeof line?.type !== 'string') throw new Error('"type" is missing');
        visit(withDefaults(line));
      }
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    if (error instanceof NewerFormatError) throw new UsageError(error.message);
    const where = number === 0 ? '' : `line ${number}: `;
    throw new UsageError(`${path}: not a trial history: ${where}${problemOf(error)}`);
  }
}

/** Format 1 has no `topic` in a send and no `stay` in a poll. */
function withDefaults(line: HistoryLine): HistoryLine {
  if (line.type === 'poll' && line.stay === undefined) return { ...line, stay: null };
  if (line.type !== 'send' || line.topic !== undefined) return line;
  return { ...line, topic: line.partition?.replace(/-\d+$/, '') ?? 'unknown' };
}

/** The records of a trace as lines of JSON, without the simulator's own events. */
export interface TraceLines extends Iterable<string> {
  /** Loads the whole trace. Throws a UsageError if it is too large for that. */
  map<T>(convert: (line: string) => T): T[];
}

/** Iterating streams the file. `loadLimit` bounds `map`, in characters. */
export function traceLines(path: string, loadLimit = 256 * mebibyte): TraceLines {
  return {
    [Symbol.iterator]: () => streamTraceLines(path),
    map(convert) {
      let size = 0;
      for (const line of streamTraceLines(path)) {
        size += line.length;
        if (size <= loadLimit) continue;
        throw new UsageError(
          `${path}: the trace exceeds the ${sizeText(loadLimit)} that can be loaded at once: ` +
            'read it with ordeal trace --from <seconds> --until <seconds>',
        );
      }
      return Array.from(streamTraceLines(path), (line) => convert(line));
    },
  };
}
