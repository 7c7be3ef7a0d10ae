import { expect, it } from 'vitest';
import { ConsumerConduct } from '../../../src/kafka-suite/checks/groups/protocol/consumer.ts';

/** A heartbeat reports `partitions`, and the application owns orders:0 when the response arrives. */
function blamed(partitions: number[]): string[] {
  const found: string[] = [];
  const log = { stay: {}, topicNames: new Map([['id', 'orders']]) };
  const conduct = new ConsumerConduct(log as never, (_, __, what) => void found.push(what));
  const body = { memberEpoch: 0, topicPartitions: [{ topicId: 'id', partitions }] };
  const subscription = { topics: [], pattern: null };
  const request = { is: 'request', api: 'ConsumerGroupHeartbeat', body, owned: [], subscription };
  conduct.take(request as never);
  conduct.take({ is: 'response', request, body: { errorCode: 0 }, owned: ['orders:0'] } as never);
  return found.filter((what) => what.startsWith('took'));
}

it('lets a member take only partitions that its pending heartbeat reports', () => {
  expect(blamed([0])).toEqual([]);
  expect(blamed([])).toEqual(['took orders:0 while a heartbeat without it was in flight']);
});
