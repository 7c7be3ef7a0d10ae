import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import {
  askedPartitions,
  forgottenPartitions,
} from '../../../src/kafka/broker/fetch/fetch-asked.ts';
import type { FetchRequest } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { emptyId, ordersId, standIn } from './ask.ts';

type Partition = FetchRequest['topics'][number]['partitions'][number];

it.each([
  ['name', ['a', 'b'].map((topic) => ({ topic, topicId: zeroUuid }))],
  ['id', [ordersId, emptyId].map((topicId) => ({ topic: '', topicId }))],
])('a Fetch by %s asks for each partition once, where it was named first', async (_, names) => {
  const indexes = fc.array(fc.nat({ max: 5 }), { maxLength: 20, size: 'max' });
  const named = fc.tuple(fc.constantFrom(...names), fc.oneof(indexes, fc.uniqueArray(fc.nat(3))));
  await fc.assert(
    fc.property(fc.array(named, { maxLength: 3 }), (all) => {
      const topics = all.map(([name, some]) => ({
        ...name,
        partitions: some.map((partition) => standIn<Partition>({ partition })),
      }));
      const asked = askedPartitions(standIn<FetchRequest>({ topics }));
      const keys = all.flatMap(([name, some]) => some.map((at) => name.topic + name.topicId + at));
      expect(asked.map((one) => one.topic + one.topicId + one.index)).toEqual([...new Set(keys)]);
    }),
  );
});

it('a Fetch forgets each partition that it names for that', () => {
  const name = { topic: '', topicId: ordersId };
  const request = standIn<FetchRequest>({ forgottenTopicsData: [{ ...name, partitions: [2, 0] }] });
  expect(forgottenPartitions(request)).toEqual([2, 0].map((index) => ({ ...name, index })));
});
