import { expect, it } from 'vitest';
import { TopicLogs } from '../../src/kafka-services/observe/topic-logs.ts';

it('reads a batch once, unless it is open or the log is truncated', () => {
  const batches = [];
  const incarnations = { nameOfPartition: (name) => name };
  const logs = new TopicLogs(
    { incarnations, find: () => ({ committed: { batches }, replicas: new Map() }) },
    { partitions: new Map() },
  );
  let reads = 0;
  const append = (value, inTransaction = null) => {
    const write = { broker: 1, partition: 'a-0', count: 1, records: [{ value }] };
    const place = { node: 1, partition: 'a-0', baseOffset: batches.length, leaderEpoch: value };
    const batch = { ...place, lastOffset: batches.length, crc: 0, inTransaction };
    logs.received(write, 0);
    logs.appended(batch);
    batches.push(Object.defineProperty(batch, 'producerId', { get: () => ++reads && 7 }));
    return write;
  };
  const values = () => logs.read('a-0').records.map(({ content }) => content.value);
  append('x');
  const [before, write] = [logs.read('a-0'), append('y')];
  expect([values(), reads]).toEqual([['x', 'y'], 2]);
  expect([before.fateOf(write), logs.read('a-0').fateOf(write)]).toEqual(['lost', 'committed']);
  batches.pop();
  append('z', 'records');
  expect(values()).toEqual(['x']);
  append('marker', 'commit');
  expect(values()).toEqual(['x', 'z']);
});
