/**
 * A history in the shape that Jepsen's checkers of Kafka read (`jepsen.tests.kafka`): operations
 * `send` and `poll`, each invoked and completed. One of its processes does one thing at a time; a
 * producer with several sends under way is several of them.
 */
import type { Poll, Send } from '../../kafka-suite/history/history.ts';

export type HistoryLine =
  | ({ readonly type: 'send' } & Send)
  | ({ readonly type: 'poll' } & Poll)
  | { readonly type: 'history' | 'operation' | 'broker-view' | 'final-read' };

type Value = readonly (readonly unknown[])[];

export interface JepsenOperation {
  readonly index: number;
  /** Nanoseconds. */
  readonly time: number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly process: number;
  readonly f: 'send' | 'poll';
  readonly value: Value;
}

type Unplaced = Omit<JepsenOperation, 'index'>;

export function jepsenHistory(lines: Iterable<HistoryLine>): JepsenOperation[] {
  const processes = new Processes();
  const invoked = [...lines]
    .filter((line) => line.type === 'send' || line.type === 'poll')
    .map((line) => ({ line, atUs: line.type === 'send' ? line.invokedUs : line.atUs }))
    .sort((a, b) => a.atUs - b.atUs);
  return invoked
    .flatMap(({ line }) => (line.type === 'send' ? sent(line, processes) : polled(line, processes)))
    .sort((a, b) => a.time - b.time)
    .map((operation, index) => ({ index, ...operation }));
}

function sent(send: Send, processes: Processes): Unplaced[] {
  const { value, topic, invokedUs, completedUs, outcome, partition, offset } = send;
  const isOver = outcome === 'ok' || outcome === 'fail';
  const process = processes.take(`p${send.producer}`, invokedUs, isOver ? completedUs : null);
  const about = { process, f: 'send' } as const;
  const asked = [['send', partition ?? topic, value]];
  const invoke = { ...about, time: invokedUs * 1000, type: 'invoke', value: asked } as const;
  if (outcome === 'pending') return [invoke];
  const told =
    outcome === 'ok' ? [['send', partition, [offset < 0 ? null : offset, value]]] : asked;
  return [invoke, { ...about, time: completedUs * 1000, type: outcome, value: told }];
}

function polled({ consumer, atUs, partition, offsets, values }: Poll, all: Processes): Unplaced[] {
  const process = all.take(`c${consumer}`, atUs, atUs);
  const about = { process, f: 'poll', time: atUs * 1000 } as const;
  const records = offsets.map((offset, at) => [offset, values[at]]);
  return [
    { ...about, type: 'invoke', value: [['poll']] },
    { ...about, type: 'ok', value: [['poll', { [partition]: records }]] },
  ];
}

class Processes {
  /** Of each client, when each of its processes is free again; null: never. */
  readonly #free = new Map<string, { readonly process: number; untilUs: number | null }[]>();
  #next = 0;

  take(client: string, fromUs: number, untilUs: number | null): number {
    const own = this.#free.get(client) ?? [];
    this.#free.set(client, own);
    const free = own.find((one) => one.untilUs !== null && one.untilUs < fromUs);
    if (free === undefined) {
      own.push({ process: this.#next, untilUs });
      return this.#next++;
    }
    free.untilUs = untilUs;
    return free.process;
  }
}

/** `{:index 0, :time 1342733000, :type :invoke, …}`. */
export function operationInEdn({ value, ...operation }: JepsenOperation): string {
  const { index, time, type, process, f } = operation;
  const parts = value.map(([verb, ...rest]) => `[:${[verb, ...rest.map(edn)].join(' ')}]`);
  return `{:index ${index}, :time ${time}, :type :${type}, :process ${process}, :f :${f}, :value [${parts.join(' ')}]}`;
}

function edn(value: unknown): string {
  if (value === null || value === undefined) return 'nil';
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  if (typeof value !== 'object') return JSON.stringify(value);
  const pairs = Object.entries(value).map(([key, one]) => `${JSON.stringify(key)} ${edn(one)}`);
  return `{${pairs.join(', ')}}`;
}
