import { describe, expect, it } from 'vitest';
import type { TraceRecord } from '../../src/harness/trace/record.ts';
import { type HistoryLine, jepsenHistory, operationInEdn } from '../../src/report/export/jepsen.ts';
import { Perfetto } from '../../src/report/export/perfetto.ts';
import { ShiViz, shivizPattern } from '../../src/report/export/shiviz.ts';

const about = { is: 'rpc', api: 'Fetch', version: 17, correlationId: 3 } as const;
const quiet = { errors: [], failure: null };
const asks = { ...about, ...quiet, machine: 'c1', peer: 'b1:9092' };
const serves = { ...about, ...quiet, machine: 'b1', peer: 'c1:32768' };

const trace: TraceRecord[] = [
  { event: 1, atUs: 0, machine: 'b1', is: 'process', change: 'start' },
  { event: 2, atUs: 0, machine: 'c1', is: 'process', change: 'start' },
  { event: 3, atUs: 10, ...asks, step: 'asked' },
  { event: 4, atUs: 15, ...serves, step: 'received' },
  { event: 4, atUs: 16, ...serves, step: 'answered' },
  { event: 5, atUs: 20, ...asks, step: 'heard' },
];

describe('a trace for Perfetto', () => {
  const perfetto = new Perfetto();
  const events = [perfetto.begin(), ...trace.map((one) => perfetto.of(one)), perfetto.end()].flat();

  it('has a process for each machine, and one for the trial', () => {
    const names = events.filter(({ name }) => name === 'process_name').map(({ args }) => args);
    expect(names).toEqual([{ name: 'trial' }, { name: 'b1' }, { name: 'c1' }]);
  });

  it('ends every slice that it begins', () => {
    for (const [begin, end] of ['BE', 'be', 'sf'].map((pair) => [...pair])) {
      const count = (ph: string): number => events.filter((event) => event.ph === ph).length;
      expect(count(begin!)).toBe(2);
      expect(count(end!)).toBe(2);
    }
  });

  it('has an arrow for the request and one for the answer', () => {
    const flows = events.filter(({ ph }) => ph === 's' || ph === 'f');
    expect(flows.map(({ ph, ts, id }) => [ph, ts, id])).toEqual([
      ['s', 10, 1],
      ['f', 15, 1],
      ['s', 16, 2],
      ['f', 20, 2],
    ]);
  });
});

describe('a trace for ShiViz', () => {
  it('is split by its pattern, and clocks rise along messages', () => {
    const shiviz = new ShiViz();
    const log = trace.map((record) => shiviz.of(record)).join('');
    const found = [...log.matchAll(new RegExp(shivizPattern, 'g'))];
    expect(found.map(({ groups }) => [groups!.host, JSON.parse(groups!.clock!)])).toEqual([
      ['b1', { b1: 1 }],
      ['c1', { c1: 1 }],
      ['c1', { c1: 2 }],
      ['b1', { b1: 2, c1: 2 }],
      ['b1', { b1: 3, c1: 2 }],
      ['c1', { b1: 3, c1: 3 }],
    ]);
  });
});

describe('a history for Jepsen', () => {
  const send = {
    type: 'send',
    producer: 1,
    incarnation: 0,
    topic: 'orders',
    key: null,
    acks: 'all',
    timestamp: 0,
    error: null,
    cause: null,
    transaction: null,
  } as const;
  const ok = { ...send, outcome: 'ok', partition: 'orders-0' } as const;
  const history = jepsenHistory([
    { ...ok, value: 0, invokedUs: 10, completedUs: 30, offset: 7 },
    { ...ok, value: 1, invokedUs: 20, completedUs: 40, offset: 8 },
    { ...ok, value: 2, invokedUs: 50, completedUs: 60, offset: 9 },
    {
      type: 'poll',
      consumer: 1,
      stay: null,
      session: 0,
      phase: 'workload',
      partition: 'orders-0',
      atUs: 45,
      offsets: [7, 8],
      values: [0, 1],
    },
  ] satisfies HistoryLine[]);

  it('lets no process do two things at once', () => {
    const open = new Set<number>();
    for (const { process, type } of history) {
      expect(open.has(process)).toBe(type !== 'invoke');
      if (type === 'invoke') open.add(process);
      else open.delete(process);
    }
    expect(history.filter(({ type }) => type === 'invoke').map(({ process }) => process)).toEqual([
      0, 1, 2, 0,
    ]);
  });

  it('has offsets and values where its checkers look for them, as EDN too', () => {
    expect(history.map(operationInEdn).slice(2, 6)).toEqual([
      '{:index 2, :time 30000, :type :ok, :process 0, :f :send, :value [[:send "orders-0" [7 0]]]}',
      '{:index 3, :time 40000, :type :ok, :process 1, :f :send, :value [[:send "orders-0" [8 1]]]}',
      '{:index 4, :time 45000, :type :invoke, :process 2, :f :poll, :value [[:poll]]}',
      '{:index 5, :time 45000, :type :ok, :process 2, :f :poll, :value [[:poll {"orders-0" [[7 0] [8 1]]}]]}',
    ]);
  });
});
