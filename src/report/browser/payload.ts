/** What a page shows: the records of a trace and the operations of its clients, by time. */

import type { TraceRecord } from '../../harness/trace/record.ts';
import type { Poll, Send } from '../../kafka-suite/history/history.ts';
import type { Operation } from '../../kafka-suite/history/operations.ts';
import type { ClientRecord, PageRecord } from './record.ts';

/** Lines of a history, as the folder of a run keeps them. */
type HistoryLine =
  | ({ readonly type: 'send' } & Send)
  | ({ readonly type: 'poll' } & Poll)
  | ({ readonly type: 'operation' } & Operation);

export interface Payload {
  readonly trace: readonly TraceRecord[];
  readonly history: readonly HistoryLine[];
  /** How many consumers read by themselves; members of groups are numbered after them. */
  readonly consumers: number;
}

/** Takes the payload out of the document: base64 of a gzip of JSON. */
export async function readPayload(): Promise<Payload> {
  const text = document.getElementById('payload')?.textContent ?? '';
  if (text === '') return { trace: [], history: [], consumers: 0 };
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at);
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(await new Response(unpacked).text()) as Payload;
}

/** All of it in one order. */
export function recordsOf({ trace, history, consumers }: Payload): PageRecord[] {
  const clients = history
    .map((line) => clientRecord(line, consumers))
    .sort((a, b) => a.atUs - b.atUs);
  const records: PageRecord[] = [];
  let next = 0;
  for (const record of trace) {
    while (next < clients.length && clients[next]!.atUs <= record.atUs)
      records.push(clients[next++]!);
    records.push(record);
  }
  return records.concat(clients.slice(next));
}

function clientRecord(line: HistoryLine, consumers: number): ClientRecord {
  const base = { is: 'client', event: 0 } as const;
  switch (line.type) {
    case 'send': {
      const { value, producer, invokedUs, completedUs, outcome, partition, offset, error } = line;
      const came = {
        ok: `acknowledged as offset ${offset} of ${partition}`,
        pending: 'no response',
      };
      const end =
        outcome === 'ok' || outcome === 'pending' ? came[outcome] : `${outcome}: ${error}`;
      return {
        ...base,
        atUs: invokedUs,
        machine: `p${producer}`,
        untilUs: Math.max(completedUs, invokedUs),
        outcome,
        what: `sends value ${value} to ${line.topic}: ${end}`,
        partition,
      };
    }
    case 'poll': {
      const { consumer, atUs, partition, offsets, values, phase } = line;
      const range =
        offsets.length === 1
          ? `offset ${offsets[0]}`
          : `offsets ${offsets[0]} to ${offsets.at(-1)}`;
      const read = values.length === 1 ? `value ${values[0]}` : `${values.length} values`;
      const member = consumer - consumers;
      const alone = phase === 'final' ? 'final' : `c${consumer}`;
      const machine = line.stay === null ? alone : `m${member}`;
      const what = `reads ${read} at ${range} of ${partition}`;
      return { ...base, atUs, machine, untilUs: atUs, outcome: 'ok', what, partition };
    }
    case 'operation': {
      const { kind, by, about, invokedUs, completedUs, outcome, error } = line;
      const end = error === null ? outcome : `${outcome}: ${error}`;
      return {
        ...base,
        atUs: invokedUs,
        machine: by,
        untilUs: Math.max(completedUs, invokedUs),
        outcome,
        what: `${kind} ${JSON.stringify(about)}: ${end}`,
        partition: null,
      };
    }
  }
}
