import { expect, it } from 'vitest';
import { comparePartitions } from '../../../../src/kafka/client/group/topic-partition.ts';

it('partitions sort by topic, then by number', () => {
  const [a2, a10] = [2, 10].map((partition) => ({ topic: 'a', partition }));
  const inOrder = [a2!, a10!, { topic: 'b', partition: 0 }];
  expect(inOrder.toSorted(comparePartitions)).toEqual(inOrder);
  expect(inOrder.toReversed().sort(comparePartitions)).toEqual(inOrder);
});
