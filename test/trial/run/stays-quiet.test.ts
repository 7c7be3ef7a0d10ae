import { expect, it } from 'vitest';
import { mostWithin, tooMany } from '../../../src/kafka-suite/checks/liveness/stays-quiet.ts';

it('who asks far more often than it is to wait is found, and nobody else', () => {
  const most = mostWithin(3_000, 500);
  const requests = new Map([
    ['b1 Fetch b2:9092', 6],
    ['b1 BrokerHeartbeat k1:9093', 2],
    ['c1 Fetch b1:9092', 2_900],
  ]);
  expect(tooMany(requests, ['b1', 'b2', 'c1'], most)).toEqual([
    { machine: 'c1', api: 'Fetch', peer: 'b1:9092', count: 2_900, most },
  ]);
  expect(tooMany(requests, ['b1', 'b2'], most)).toEqual([]);
});
