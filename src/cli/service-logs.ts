/** `replay --logs`: what the services printed, with the virtual time and the machine. */
import { microsToMs } from '../base/time.ts';
import type { TraceRecord } from '../harness/trace/record.ts';
import { atSecond } from '../report/format.ts';
import { printable } from '../report/printable.ts';

/** Starts and ends of the processes are included, in brackets. `lines` are those of a trace. */
export function* serviceLogs(
  lines: Iterable<string>,
  machines: readonly string[],
): Generator<string> {
  const width = Math.max(...machines.map(({ length }) => length));
  for (const line of lines) {
    if (!line.includes('"is":"log"') && !line.includes('"is":"observed"')) continue;
    const record = JSON.parse(line) as TraceRecord;
    if (!machines.includes(record.machine)) continue;
    const prefix = `${atSecond(microsToMs(record.atUs)).padEnd(11)}  ${record.machine.padEnd(width)}`;
    if (record.is === 'log') {
      for (const text of record.message.split(/\r?\n/)) yield `${prefix}  ${printable(text)}\n`;
    } else if (record.is === 'observed' && record.observed.is === 'process') {
      const { step, code } = record.observed;
      yield `${prefix}  [${step}${code === undefined ? '' : ` ${code}`}]\n`;
    }
  }
}
