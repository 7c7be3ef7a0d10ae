/** `ordeal trace`: the records of a trace in words, or as other tools read them. */

import { type TraceRecord, type TraceSort, traceSorts } from '../../harness/trace/record.ts';
import { jepsenHistory, operationInEdn } from '../../report/export/jepsen.ts';
import { Perfetto } from '../../report/export/perfetto.ts';
import { ShiViz } from '../../report/export/shiviz.ts';
import { traceLine } from '../../report/trace.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { readHistory } from '../../sweep/results/pages/run-files.ts';
import { readTraceFile } from '../../sweep/results/trace-file.ts';
import { traceTimeOf } from '../trace-time.ts';

export interface TraceFlags {
  readonly only?: string;
  readonly machine?: string;
  readonly from?: string;
  readonly until?: string;
  readonly to?: string;
}

type Wanted = (record: TraceRecord) => boolean;

/** Prints and returns the exit code. Throws a UsageError. */
export async function trace(file: string, flags: TraceFlags): Promise<number> {
  const { to } = flags;
  const format = to === undefined ? inWords : formats[to];
  if (format === undefined) {
    const known = Object.keys(formats).join(', ');
    throw new UsageError(`--to: unknown format "${to}": expected one of ${known}`);
  }
  let waiting: string[] = [];
  let size = 0;
  for await (const line of format(file, wanted(flags))) {
    waiting.push(line);
    size += line.length;
    if (size < 100_000) continue;
    await say(waiting);
    [waiting, size] = [[], 0];
  }
  await say(waiting);
  return exitCode.ok;
}

/** Lines of the wanted records of a file. */
type Format = (file: string, isWanted: Wanted) => AsyncGenerator<string>;

async function* inWords(file: string, isWanted: Wanted): AsyncGenerator<string> {
  for (const record of readTraceFile(file)) if (isWanted(record)) yield traceLine(record);
}

const formats: Readonly<Record<string, Format>> = {
  async *perfetto(file, isWanted) {
    const perfetto = new Perfetto();
    let before = '';
    const lines = (events: readonly object[]): string[] =>
      events.map((event) => {
        const line = `${before}${JSON.stringify(event)}`;
        before = ',';
        return line;
      });
    yield '{"displayTimeUnit":"ms","traceEvents":[';
    yield* lines(perfetto.begin());
    for (const record of readTraceFile(file))
      if (isWanted(record)) yield* lines(perfetto.of(record));
    yield* lines(perfetto.end());
    yield ']}';
  },
  async *shiviz(file, isWanted) {
    const shiviz = new ShiViz();
    for (const record of readTraceFile(file)) {
      const told = isWanted(record) ? shiviz.of(record) : '';
      if (told !== '') yield told.trimEnd();
    }
  },
  async *json(file) {
    for (const operation of jepsenHistory(await readHistory(file))) yield JSON.stringify(operation);
  },
  async *edn(file) {
    for (const operation of jepsenHistory(await readHistory(file))) yield operationInEdn(operation);
  },
};

/** Waits until whoever reads has room; it may have gone. */
async function say(lines: readonly string[]): Promise<void> {
  const { stdout } = process;
  if (lines.length === 0 || stdout.destroyed || stdout.write(`${lines.join('\n')}\n`)) return;
  await new Promise<void>((resolve) => {
    const goOn = (): void => {
      stdout.off('drain', goOn).off('close', goOn);
      resolve();
    };
    stdout.on('drain', goOn).on('close', goOn);
  });
}

function wanted({ only, machine, from, until }: TraceFlags): Wanted {
  const sorts = only === undefined ? null : only.split(',').map(sortOf);
  const [fromUs, toUs] = [
    traceTimeOf(from, '--from', 0),
    traceTimeOf(until, '--until', Number.POSITIVE_INFINITY),
  ];
  return (record) =>
    (sorts === null || sorts.includes(record.is)) &&
    (machine === undefined || record.machine === machine || isAbout(record, machine)) &&
    record.atUs >= fromUs &&
    record.atUs <= toUs;
}

/** A fault concerns the machines that it hits. */
const isAbout = (record: TraceRecord, machine: string): boolean =>
  record.is === 'fault' && record.machines?.includes(machine) === true;

function sortOf(text: string): TraceSort {
  if (Object.hasOwn(traceSorts, text)) return text as TraceSort;
  const known = Object.keys(traceSorts).join(', ');
  throw new UsageError(`--only: unknown event kind "${text}": expected one of ${known}`);
}
