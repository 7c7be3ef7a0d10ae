import reference from '../scenarios/reference.ts';
import { zeroUuid } from '../src/base/ids.ts';
import type { Observation } from '../src/kafka/observation.ts';
import { guaranteesOf } from '../src/kafka-suite/config/guarantees-of.ts';
import { History } from '../src/kafka-suite/history/history.ts';
import type { Transaction } from '../src/kafka-suite/history/transactions.ts';
import { Check } from '../test/kafka-suite/checks/checks-kit.ts';
import type { BenchRow } from './row.ts';

/**
 * The decision of a long history in which all is well: half of its operations are sends, the other
 * half records that a consumer read. A quarter of it beside the whole shows that it is linear.
 */
export function benchCheckers(share: number): BenchRow[] {
  const operations = 1_000_000 * share;
  const name = (count: number): string => `a history of ${count} operations, checked`;
  secondsFor(historyOf(operations / 4));
  const quarter = secondsFor(historyOf(operations / 4));
  const whole = secondsFor(historyOf(operations));
  const transactional = secondsFor(historyOf(operations, 10));
  return [
    { name: name(operations / 4), value: quarter, unit: 's of CPU' },
    { name: name(operations), value: whole, unit: 's of CPU', target: 3 * share, atMost: true },
    {
      name: 'the same in transactions of ten records',
      value: transactional,
      unit: 's of CPU',
      target: 5 * share,
      atMost: true,
    },
  ];
}

const partitions = 6;
const perPoll = 500;

/** `perTransaction`: 0 for none. */
function historyOf(operations: number, perTransaction = 0): History {
  const history = new History();
  const sends = operations / 2;
  let open: Transaction | null = null;
  for (let n = 0; n < sends; n++) {
    const producer = perTransaction === 0 ? 1 + (n % 3) : 1;
    const invokedUs = n * 20;
    if (perTransaction > 0 && n % perTransaction === 0) {
      if (open !== null) history.transactions.end(open, 'ok', invokedUs);
      open = history.transactions.begin({ transactionalId: 'p1', by: 'p1', beganUs: invokedUs });
      open.endingUs = invokedUs;
    }
    const from = { producer, incarnation: 1, topic: 'orders', key: `p${producer}-${n % 12}` };
    const send = history.invokeSend({ ...from, acks: 'all', invokedUs }, open);
    const offset = Math.floor(n / partitions);
    const partition = `orders-${n % partitions}`;
    history.acknowledge(send, invokedUs + 5, partition, offset);
    open?.places.set(send.value, { partition, offset });
  }
  if (open !== null) history.transactions.end(open, 'ok', sends * 20);
  for (let index = 0; index < partitions; index++) {
    const end = Math.ceil((sends - index) / partitions);
    for (let from = 0; from < end; from += perPoll) {
      const length = Math.min(perPoll, end - from);
      const offsets = Array.from({ length }, (_, at) => from + at);
      const values = offsets.map((offset) => offset * partitions + index);
      const read = { consumer: 1, stay: null, session: 1, partition: `orders-${index}` };
      const atUs = sends * 20 + from;
      history.poll({ ...read, phase: 'final', atUs, offsets, values });
    }
    history.finalRead({ partition: `orders-${index}`, end });
  }
  return history;
}

/** Seconds of CPU that it takes, the collector's among them. */
function secondsFor(history: History): number {
  const plan = { faults: [], workload: reference.workload, scenario: 'reference', seed: '1' };
  const checks = new Check([1, 2, 3], guaranteesOf(reference, plan));
  for (const { partition, end } of history.finalReads) checks.observe(held(partition, end), 0);
  const begun = process.cpuUsage();
  const violations = checks.conclude(history, () => true, history.sends.length * 20 + 1e9);
  const { user, system } = process.cpuUsage(begun);
  if (violations.length > 0)
    throw new Error(`${violations[0]!.property} is broken: ${JSON.stringify(violations[0])}`);
  return (user + system) / 1e6;
}

/**
 * A log that has all of a partition's records, as one batch: what nodes hold is checked elsewhere.
 */
const held = (partition: string, end: number): Observation => ({
  kind: 'batch-appended',
  node: 1,
  partition,
  topicId: zeroUuid,
  baseOffset: 0,
  lastOffset: end - 1,
  leaderEpoch: 0,
  crc: 1,
});
