import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type {
  Deletion,
  DeletionResult,
} from '../../../src/kafka/replication/leader/record-deletions.ts';
import { Bench, batchOf, fencing } from './bench.ts';

/** Follower 2 or 3 says that it has three records, and where its log starts. */
const startsAt = (bench: Bench, id: number, logStartOffset: number) =>
  bench.fetch({ replicaId: id, replicaEpoch: 100 + id }, { fetchOffset: 3, logStartOffset });

/** A leader of four records, three of which are committed. */
function leading(topic = {}): Bench {
  const bench = new Bench({ topic }).start().create({}, { index: 1, leader: 2 });
  bench.produce(1, batchOf('a', 'b', 'c'));
  bench.produce(1);
  for (const id of [2, 3]) startsAt(bench, id, 0);
  return bench;
}

function remove(bench: Bench, ...wanted: Partial<Deletion>[]): DeletionResult[] {
  const results: DeletionResult[] = [];
  const whole = wanted.map((one) => ({ topic: 'orders', index: 0, offset: 2, ...one }));
  bench.manager.deleteRecords(whole, 1000, (given) => results.push(...given));
  return results;
}

describe('a deletion of records', () => {
  it.each([
    [2, 2],
    [3, 3],
    [-1, 3],
  ])('below %i is answered once all followers start at %i', (offset, start) => {
    const bench = leading();
    const results = remove(bench, { offset });
    expect(bench.fetch({}, { fetchOffset: start })).toMatchObject([{ logStartOffset: start }]);
    expect(bench.fetch({}, { fetchOffset: start - 1 })).toMatchObject([
      { errorCode: errorCode.offsetOutOfRange },
    ]);
    startsAt(bench, 2, start);
    startsAt(bench, 3, start - 1);
    expect(results).toEqual([]);
    startsAt(bench, 3, start);
    bench.world.advance(1_000_000);
    expect(results).toEqual([{ code: 0, lowWatermark: start }]);
  });

  it.each([
    ['fenced', () => fencing(3)],
    ['no replica any more', (bench: Bench) => bench.change({ replicas: [1, 2], isr: [1, 2] })],
  ])('stops waiting for a follower that is %s', (_, news) => {
    const bench = leading();
    const results = remove(bench, {});
    startsAt(bench, 2, 2);
    bench.tell(news(bench));
    expect(results).toEqual([{ code: 0, lowWatermark: 2 }]);
  });

  it('times out for what is not followed, and answers in the order asked', () => {
    const bench = leading();
    const results = remove(bench, { index: 7 }, {});
    bench.world.advance(999_999);
    expect(results).toEqual([]);
    bench.world.advance(1);
    expect(results).toEqual([
      { code: errorCode.unknownTopicOrPartition, lowWatermark: -1 },
      { code: errorCode.requestTimedOut, lowWatermark: 0 },
    ]);
  });

  it('that waits is NOT_LEADER_OR_FOLLOWER when leadership goes', () => {
    const bench = leading();
    const results = remove(bench, {});
    bench.tell(bench.change({ leader: 2 }));
    expect(results).toMatchObject([{ code: errorCode.notLeaderOrFollower }]);
  });

  it.each([
    ['below the start', { offset: 0 }, errorCode.none],
    ['above the high watermark', { offset: 4 }, errorCode.offsetOutOfRange],
    ['below a negative offset', { offset: -2 }, errorCode.offsetOutOfRange],
    ['on a follower', { index: 1 }, errorCode.notLeaderOrFollower],
    ['of the cluster’s own', { topic: '__consumer_offsets' }, errorCode.invalidTopicException],
  ])('%s is answered at once and deletes nothing', (_, wanted, code) => {
    const bench = leading();
    expect(remove(bench, wanted)).toMatchObject([{ code }]);
    expect(bench.partition.log.logStartOffset).toBe(0);
  });

  it('of a topic that is only compacted is POLICY_VIOLATION', () => {
    const results = remove(leading({ cleanupPolicy: 'compact' }), {});
    expect(results).toMatchObject([{ code: errorCode.policyViolation }]);
  });
});
