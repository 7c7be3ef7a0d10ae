import { expect, it } from 'vitest';
import { setBaseOffset } from '../../../src/kafka/records/batch.ts';
import { Bench, batchOf, fetchAnswer, topicId } from './bench.ts';

it('a replica tells of each change of its role, ISR and high watermark, once', async () => {
  const bench = new Bench().start().create({});
  bench.produce(1);
  for (const id of [2, 2, 3, 3]) bench.follow(id, 1);
  for (const change of [{ isr: [1, 2] }, { leader: 2 }, { isr: [2] }])
    bench.tell(bench.change(change));
  const records = batchOf('a');
  setBaseOffset(records, 0, 1);
  for (const part of [{ records }, {}])
    bench.next().answer(fetchAnswer({ ...part, highWatermark: 2 }));
  await bench.run(5000);
  const all = [1, 2, 3];
  const two = [1, 2];
  const facts = [
    { kind: 'high-watermark-restored', highWatermark: 0 },
    { kind: 'leader-started', leaderEpoch: 0, epochStart: 0, highWatermark: 0, isr: all },
    { kind: 'high-watermark', role: 'leader', leaderEpoch: 0, highWatermark: 1, maximalIsr: all },
    { kind: 'isr-changed', leaderEpoch: 0, partitionEpoch: 1, committedIsr: two, maximalIsr: two },
    { kind: 'follower-started', leaderEpoch: 1, leader: 2 },
    { kind: 'high-watermark', role: 'follower', leaderEpoch: 1, highWatermark: 2 },
    { kind: 'high-watermark-stored', highWatermark: 2 },
  ];
  const told = bench.observations.filter(({ kind }) => facts.some((one) => one.kind === kind));
  expect(told).toEqual(facts.map((one) => ({ node: 1, topicId, partition: 'orders-0', ...one })));
});
