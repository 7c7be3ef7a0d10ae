/** Walks through a trace record by record: takes a line that somebody typed, gives what to show. */
import type { TraceRecord } from '../harness/trace/record.ts';
import { ClusterState } from './cluster/state.ts';
import { clusterInWords } from './cluster/words.ts';
import { atSecond } from './format.ts';
import { traceLine } from './trace.ts';

export const walkHelp = `Enter    next event; a number such as 20 shows that many
b        previous event; b 20 goes back 20
t 14.3   first event at or after this virtual second
/text    next event that contains this text
s        cluster state at this point
q        quit
`;

export class Walk {
  readonly #records: readonly TraceRecord[];
  /** The record shown last. */
  #place: number;

  constructor(records: readonly TraceRecord[], fromUs: number) {
    this.#records = records;
    this.#place = this.#firstFrom(fromUs) - 1;
  }

  /** Null where it ends. */
  go(typed: string): string | null {
    const line = typed.trim();
    const [word = '', fact = ''] = line.split(/\s+/);
    if (word === 'q') return null;
    if (word === 's') return clusterAt(this.#records, this.#place + 1);
    if (line.startsWith('/')) return this.#find(line.slice(1).toLowerCase());
    if (word === 't' && Number.isFinite(Number.parseFloat(fact))) {
      this.#place = this.#firstFrom(Number.parseFloat(fact) * 1_000_000) - 1;
      return this.#on(1);
    }
    if (word === 'b') return this.#back(count(fact));
    return line === '' || /^\d+$/.test(line) ? this.#on(count(line)) : walkHelp;
  }

  #on(steps: number): string {
    const from = this.#place + 1;
    this.#place = Math.min(this.#records.length - 1, this.#place + steps);
    return this.#told(from, this.#place + 1) || 'end of the trace\n';
  }

  #back(steps: number): string {
    if (this.#place <= 0) return 'start of the trace\n';
    this.#place = Math.max(0, this.#place - steps);
    return this.#told(this.#place, this.#place + 1);
  }

  #find(text: string): string {
    const found = this.#records.findIndex(
      (record, at) => at > this.#place && traceLine(record).toLowerCase().includes(text),
    );
    if (found < 0) return `no later event contains "${text}"\n`;
    this.#place = found;
    return this.#told(found, found + 1);
  }

  #told(from: number, end: number): string {
    return this.#records
      .slice(from, end)
      .map((record) => `${traceLine(record)}\n`)
      .join('');
  }

  #firstFrom(atUs: number): number {
    const first = this.#records.findIndex((record) => record.atUs >= atUs);
    return first < 0 ? this.#records.length : first;
  }
}

const count = (text: string): number => Math.max(1, Number.parseInt(text, 10) || 1);

/** The cluster as the first records of a trace show it. */
export function clusterAt(records: readonly TraceRecord[], end: number): string {
  const state = new ClusterState();
  for (const record of records.slice(0, end)) state.apply(record);
  const atUs = records[end - 1]?.atUs ?? 0;
  return `\nthe cluster at ${atSecond(atUs / 1000)}\n\n${clusterInWords(state)}`;
}
