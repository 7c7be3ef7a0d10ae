import { describe, expect, it } from 'vitest';
import {
  planDrain,
  planJoin,
  type ReplicaPlacement,
} from '../../../src/kafka/client/admin/replica-plans.ts';

const brokersOf = (count: number, racks: readonly string[] = []) =>
  Array.from({ length: count }, (_, i) => ({ nodeId: i + 1, rack: racks[i] ?? null }));

const striped = (topic: string, partitions: number, brokers: number, factor = 3) =>
  Array.from({ length: partitions }, (_, partition) => {
    const replicas = Array.from({ length: factor }, (_, i) => 1 + ((partition + i) % brokers));
    return { topic, partition, replicas };
  });

const applied = (before: readonly ReplicaPlacement[], moves: readonly ReplicaPlacement[]) =>
  before.map(
    (one) => moves.find((to) => to.topic === one.topic && to.partition === one.partition) ?? one,
  );

const counts = (all: readonly ReplicaPlacement[], brokers: number, first = 9) =>
  brokersOf(brokers).map(
    ({ nodeId }) => all.filter(({ replicas }) => replicas.slice(0, first).includes(nodeId)).length,
  );

describe('planJoin', () => {
  it('gives the broker its share of each topic and of the preferred leaders', () => {
    const before = [...striped('a', 12, 3), ...striped('b', 12, 3)];
    const moves = planJoin(before, brokersOf(4), 4);
    const after = applied(before, moves);
    expect(counts(after, 4)).toEqual([18, 18, 18, 18]);
    expect(moves.filter(({ topic }) => topic === 'a')).toHaveLength(9);
    expect(counts(after, 4, 1)[3]).toBeGreaterThanOrEqual(5);
    expect(Math.min(...counts(after, 4, 1))).toBeGreaterThanOrEqual(4);
    expect(planJoin(after, brokersOf(4), 4)).toEqual([]);
  });

  it('moves one replica even if the share is smaller', () => {
    expect(planJoin(striped('a', 1, 3, 1), brokersOf(4), 4)).toEqual([
      { topic: 'a', partition: 0, replicas: [4] },
    ]);
  });

  it('replaces the replica in the same rack', () => {
    const moves = planJoin(striped('a', 6, 3), brokersOf(4, ['x', 'y', 'z', 'y']), 4);
    expect(new Set(moves.map(({ replicas }) => replicas.toSorted().join()))).toEqual(
      new Set(['1,3,4']),
    );
  });
});

describe('planDrain', () => {
  it('spreads the replicas over the other brokers', () => {
    const before = striped('a', 20, 5);
    const after = applied(before, planDrain(before, brokersOf(5), 5));
    expect(counts(after, 5)).toEqual([15, 15, 15, 15, 0]);
  });

  it('prefers a rack that the partition lacks', () => {
    const brokers = brokersOf(5, ['x', 'y', 'z', 'x', 'z']);
    expect(planDrain(striped('a', 1, 3), brokers, 3)[0]!.replicas).toEqual([1, 2, 5]);
  });

  it('drops a replica that no broker can take, but never the last one', () => {
    expect(planDrain(striped('a', 1, 3), brokersOf(3), 3)[0]!.replicas).toEqual([1, 2]);
    expect(planDrain(striped('a', 1, 1, 1), brokersOf(1), 1)).toEqual([]);
  });
});
