/**
 * A trace as ShiViz reads it: for each event a line with its host and vector clock, and one that
 * says what happened. https://bestchai.bitbucket.io/shiviz
 */
import { appendTo } from '../../base/collections.ts';
import type { TraceRecord } from '../../harness/trace/record.ts';
import { printable } from '../printable.ts';
import { traceInWords } from '../trace.ts';
import { endsOf } from './exchange.ts';

type Clock = Readonly<Record<string, number>>;

/** What ShiViz is told to split a log by. */
export const shivizPattern = '(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)';

export class ShiViz {
  readonly #clocks = new Map<string, Clock>();
  /** Clocks that messages carry, by request and direction, the oldest first. */
  readonly #sent = new Map<string, Clock[]>();

  /** Two lines; empty for what no host did. */
  of(record: TraceRecord): string {
    const { machine } = record;
    if (machine === '' || record.is === 'event' || record.is === 'disk') return '';
    const clock = this.#tick(machine, record.is === 'rpc' ? this.#heard(record) : {});
    if (record.is === 'rpc') this.#carry(record, clock);
    const what = printable(traceInWords(record).replaceAll('\n', ' '));
    return `${machine} ${JSON.stringify(clock)}\n${what}\n`;
  }

  #tick(machine: string, heard: Clock): Clock {
    const clock: Record<string, number> = { ...this.#clocks.get(machine) };
    for (const [host, time] of Object.entries(heard))
      clock[host] = Math.max(clock[host] ?? 0, time);
    clock[machine] = (clock[machine] ?? 0) + 1;
    this.#clocks.set(machine, clock);
    return clock;
  }

  #heard(record: Extract<TraceRecord, { is: 'rpc' }>): Clock {
    const direction = { received: 'request', heard: 'answer' }[record.step as string];
    const key = `${endsOf(record).key} ${direction}`;
    const queue = this.#sent.get(key);
    if (queue?.length === 1) this.#sent.delete(key);
    return queue?.shift() ?? {};
  }

  #carry(record: Extract<TraceRecord, { is: 'rpc' }>, clock: Clock): void {
    const direction = { asked: 'request', answered: 'answer' }[record.step as string];
    if (direction === undefined) return;
    const key = `${endsOf(record).key} ${direction}`;
    appendTo(this.#sent, key, clock);
  }
}
