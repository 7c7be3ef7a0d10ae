/** Two runs of a seed that should be equal and are not: where they part, and their evidence. */

import { copyFileSync, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { TraceRecord } from '../../harness/trace/record.ts';
import { traceLine } from '../../report/trace.ts';
import { makeFolder } from '../files/make-folder.ts';
import { problemOf } from '../files/problem.ts';
import { eventsName, firstDifferingEvent, type KeptEvents } from './events-file.ts';
import { historyName, planName, resultName } from './output.ts';
import { traceLines } from './pages/run-files.ts';

export const mostEventLines = 5;

export interface DifferingRun extends KeptEvents {
  /** The path of its trace, if it has one. */
  readonly trace?: string | undefined;
}

/** Names the first event that differs, as the second run has it. Empty if that is not known. */
export function firstDifferenceText(first: DifferingRun, second: DifferingRun): string {
  const event = firstDifferingEvent(first, second);
  if (event === null) return '';
  const lines = second.trace === undefined ? [] : linesOfEvent(second.trace, event);
  const shown = lines.length === 0 ? '' : ` In the replay it is:\n    ${lines.join('\n    ')}`;
  return `The first event that differs is number ${event}.${shown}`;
}

function linesOfEvent(trace: string, event: number): string[] {
  const lines: string[] = [];
  // The user may have sent the trace to a pipe.
  for (const line of isFile(trace) ? traceLines(trace) : []) {
    const record = JSON.parse(line) as TraceRecord;
    if (record.event > event || lines.length === mostEventLines) break;
    if (record.event === event) lines.push(traceLine(record));
  }
  return lines;
}

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/** Copies both runs to a folder in `parent` that no later run replaces. Returns a sentence. */
export function keepEvidence(parent: string, first: DifferingRun, second: DifferingRun): string {
  const evidence = join(parent, `difference-${first.digest}-${second.digest}`);
  try {
    for (const [name, { folder, trace }] of Object.entries({ first, second })) {
      const copy = (from: string, file: string): void => {
        if (isFile(from)) copyFileSync(from, join(evidence, name, file));
      };
      makeFolder(join(evidence, name));
      for (const file of [planName, resultName, historyName, eventsName])
        copy(join(folder, file), file);
      if (trace !== undefined) copy(trace, 'trace.jsonl');
    }
    return `Both runs are kept in ${evidence}`;
  } catch (error) {
    return `The two runs could not be kept: ${problemOf(error)}`;
  }
}
