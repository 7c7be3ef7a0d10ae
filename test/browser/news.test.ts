import { describe, expect, it } from 'vitest';
import type { TraceRecord } from '../../src/harness/trace/record.ts';
import { News } from '../../src/report/browser/play/news.ts';

const place = (atUs: number, machine: string) => ({ event: atUs, atUs, machine });
const process = (atUs: number, machine: string, change: 'start' | 'crash'): TraceRecord => ({
  ...place(atUs, machine),
  ...{ is: 'process', change },
});

/** As each node applies it from the metadata log: `offset` is that of its record. */
const committed = (
  node: number,
  partition: string,
  offset: number,
  leader: number,
  isr: number[],
) => ({
  ...place(2_000, `b${node}`),
  is: 'observation' as const,
  observation: { kind: 'partition-committed', node, partition, offset, leader, isr },
});

describe('news of a cluster that is played with', () => {
  it('tells once what several nodes hear of several partitions, and no first start', () => {
    const news = new News();
    const records = [process(0, 'b1', 'start'), process(0, 'b2', 'start')];
    for (const node of [1, 2])
      for (const name of ['orders-1', 'orders-0'])
        records.push(committed(node, name, 5, 1, [1, 2]));
    records.push(process(1_000, 'b1', 'crash'));
    for (const node of [2, 1])
      for (const name of ['orders-1', 'orders-0']) records.push(committed(node, name, 9, 2, [2]));
    records.push(process(3_000, 'b1', 'start'));
    expect(news.upTo(records, 9).map(({ text }) => text)).toEqual([
      'b1 is back',
      'b1 is out of sync for orders-0 and orders-1',
      'b2 leads orders-0 and orders-1 instead of b1',
      'b1 is down',
    ]);
  });
});
