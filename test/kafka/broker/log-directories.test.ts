import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../src/base/ids.ts';
import { alterReplicaLogDirsApi } from '../../../src/kafka/protocol/apis/34-alter-replica-log-dirs.ts';
import { describeLogDirsApi } from '../../../src/kafka/protocol/apis/35-describe-log-dirs.ts';
import { alterPartitionReassignmentsApi } from '../../../src/kafka/protocol/apis/45-alter-partition-reassignments.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { Directory } from '../../../src/sim/disk-journal.ts';
import { TestCluster } from './cluster.ts';

const settings = {
  replicaLagTimeMaxMs: 2_000,
  brokerHeartbeatIntervalMs: 200,
  brokerSessionTimeoutMs: 1_000,
};

async function aCluster(seed: string, partitions = 6): Promise<TestCluster> {
  const moreLogDirectories = ['disk2', 'disk3'];
  const cluster = new TestCluster({ seed, settings, moreLogDirectories });
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', partitions, 3, { 'min.insync.replicas': '2' });
  for (let i = 0; i < partitions; i++) {
    await cluster.produce(await cluster.leaderOf('orders', i), 'orders', i, ['a', 'b']);
  }
  return cluster;
}

/** By directory: its code, or the partitions of `orders` in it; copies on their way as `3→`. */
async function directoriesOf(cluster: TestCluster, node: NodeId) {
  const { results } = await cluster.call(node, describeLogDirsApi, 4, { topics: null });
  return Object.fromEntries(
    results.map(({ errorCode: code, logDir, topics }) => {
      const held = topics.find(({ name }) => name === 'orders')?.partitions ?? [];
      const names = held.map((one) => `${one.partitionIndex}${one.isFutureKey ? '→' : ''}`);
      return [logDir, code === 0 ? names.sort() : code];
    }),
  );
}

async function move(cluster: TestCluster, node: NodeId, index: number, path: string) {
  const topics = [{ name: 'orders', partitions: [index] }];
  const body = { dirs: [{ path, topics }] };
  const { results } = await cluster.call(node, alterReplicaLogDirsApi, 2, body);
  return results[0]?.partitions[0]?.errorCode;
}

async function stopAndReturn(cluster: TestCluster, node: NodeId): Promise<void> {
  cluster.machine(node).stop();
  await cluster.until('the end', () => cluster.machine(node).state !== 'running');
  await comeBack(cluster, node);
}

async function loseAndReturn(cluster: TestCluster, node: NodeId): Promise<void> {
  cluster.machine(node).powerLoss();
  await comeBack(cluster, node);
}

async function comeBack(cluster: TestCluster, node: NodeId): Promise<void> {
  cluster.start(node);
  await cluster.run(5);
  // The client learns by this that its connection is gone.
  await cluster.tryCall(node, describeLogDirsApi, 4, { topics: null });
}

async function allInSync(cluster: TestCluster): Promise<void> {
  await cluster.metadataWhere(2, 'all in sync', ({ brokers, topics }) => {
    const partitions = topics.flatMap((topic) => topic.partitions);
    return brokers.length === 3 && partitions.every(({ isrNodes }) => isrNodes.length === 3);
  });
}

describe('a broker with several log directories', () => {
  it('spreads its replicas over them', async () => {
    const cluster = await aCluster('spread');
    const held = Object.values(await directoriesOf(cluster, 1));
    expect(held.map((partitions) => (partitions as string[]).length)).toEqual([2, 2, 2]);
  });

  it('goes on without one that fails, whose partitions are led by others at once', async () => {
    const cluster = await aCluster('fails');
    const before = await directoriesOf(cluster, 1);
    cluster.machine(1).disk.faults.breakDirectory('disk2');
    const lost = (before['/disk2'] as string[]).map(Number);
    for (let i = 0; i < 6; i++) await cluster.tryProduce(1, 'orders', i, ['c'], 1);
    await cluster.metadataWhere(2, 'led by others', ({ topics }) =>
      lost.every((i) => {
        const { isrNodes, leaderId } = topics[0]!.partitions.find((p) => p.partitionIndex === i)!;
        return leaderId !== 1 && leaderId >= 0 && !isrNodes.includes(1);
      }),
    );
    expect(await directoriesOf(cluster, 1)).toEqual({ ...before, '/disk2': 56 });
    expect(cluster.exits).toEqual([]);
    for (const i of lost) {
      const leader = await cluster.leaderOf('orders', i, 2);
      expect((await cluster.produce(leader, 'orders', i, ['d'])).errorCode).toBe(0);
      expect((await cluster.fetch(1, 'orders', i, 0)).errorCode).toBe(errorCode.kafkaStorageError);
    }
  });

  it('takes up what lay there again when it is started with a disk that works', async () => {
    const cluster = await aCluster('returns');
    const before = await directoriesOf(cluster, 1);
    cluster.machine(1).disk.faults.breakDirectory('disk3');
    for (let i = 0; i < 6; i++) await cluster.tryProduce(1, 'orders', i, ['c'], 1);
    await cluster.run(2);
    for (const isMended of [false, true]) {
      if (isMended) cluster.machine(1).disk.faults.mendDirectory('disk3');
      cluster.machine(1).stop();
      await cluster.until('the end', () => cluster.machine(1).state !== 'running');
      cluster.start(1);
      await cluster.run(5);
      const expected = isMended ? before : { ...before, '/disk3': 56 };
      expect(await directoriesOf(cluster, 1)).toEqual(expected);
    }
    await allInSync(cluster);
  });

  it('keeps what a topic has that was made anew while a disk with its former one was away', async () => {
    const moreLogDirectories = ['disk2', 'disk3'];
    const cluster = new TestCluster({ brokers: [1], settings, moreLogDirectories });
    await cluster.allBrokersLive();
    await cluster.createTopic('orders', 3, 1);
    expect((await directoriesOf(cluster, 1))['/disk2']).toEqual(['1']);
    const { faults } = cluster.machine(1).disk;
    faults.breakDirectory('disk2');
    await cluster.tryProduce(1, 'orders', 1, ['a'], 1);
    await cluster.deleteTopics(['orders']);
    await cluster.createTopic('orders', 3, 1);
    expect((await directoriesOf(cluster, 1))['/disk3']).toEqual(['1']);
    expect((await cluster.produce(1, 'orders', 1, ['b'])).errorCode).toBe(0);
    faults.mendDirectory('disk2');
    await stopAndReturn(cluster, 1);
    expect((await cluster.fetch(1, 'orders', 1, 0)).values).toEqual(['b']);
  });

  it('keeps a replica that went and came again while a disk with the former one was away', async () => {
    const cluster = new TestCluster({ settings, moreLogDirectories: ['disk2', 'disk3'] });
    await cluster.allBrokersLive();
    await cluster.createTopic('first', 1, 3);
    await cluster.createTopic('orders', 1, 3);
    await cluster.run(1);
    expect((await directoriesOf(cluster, 1))['/disk2']).toEqual(['0']);
    const { faults } = cluster.machine(1).disk;
    faults.breakDirectory('disk2');
    await cluster.tryProduce(await cluster.leaderOf('orders', 0), 'orders', 0, ['a'], 1);
    for (const replicas of [[2, 3], [1]]) {
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas }] }];
      await cluster.call(2, alterPartitionReassignmentsApi, 1, { topics });
      await cluster.metadataWhere(2, 'reassigned', (told) => {
        const [partition] = told.topics.find(({ name }) => name === 'orders')?.partitions ?? [];
        return partition?.replicaNodes.join() === replicas.join();
      });
    }
    expect((await directoriesOf(cluster, 1))['/disk3']).toEqual(['0']);
    const { errorCode: code, baseOffset } = await cluster.produce(1, 'orders', 0, ['b']);
    expect(code).toBe(errorCode.none);
    faults.mendDirectory('disk2');
    await stopAndReturn(cluster, 1);
    await cluster.leaderOf('orders', 0, 2);
    expect((await cluster.fetch(1, 'orders', 0, baseOffset)).values).toEqual(['b']);
  });

  it('ends when its data directory fails, where the metadata is', async () => {
    const cluster = await aCluster('first');
    cluster.machine(1).disk.faults.breakDirectory('data');
    await cluster.until('the end', () => cluster.exits.length > 0);
    expect(cluster.exits[0]).toMatch(/^m1: 1 /);
  });
});

describe('a replica that is to move to another log directory', () => {
  it('does so with all records, while it is written, and stays there', async () => {
    const cluster = await aCluster('moves', 1);
    const leader = await cluster.leaderOf('orders', 0);
    const [from] = Object.entries(await directoriesOf(cluster, leader)).find(
      ([, held]) => (held as string[]).length > 0,
    )!;
    const to = from === '/disk2' ? '/disk3' : '/disk2';
    expect(await move(cluster, leader, 0, to)).toBe(0);
    const values = Array.from({ length: 20 }, (_, i) => `v${i}`);
    for (const value of values) await cluster.produce(leader, 'orders', 0, [value]);
    await cluster.run(1);
    const moved = await directoriesOf(cluster, leader);
    expect(moved).toEqual({ '/data': [], '/disk2': [], '/disk3': [], [to]: ['0'] });
    expect((await cluster.fetch(leader, 'orders', 0, 0)).values).toEqual(['a', 'b', ...values]);
    await loseAndReturn(cluster, leader);
    expect(await directoriesOf(cluster, leader)).toEqual(moved);
    await allInSync(cluster);
    expect(cluster.warnings.filter((text) => text.includes('missing'))).toEqual([]);
  });

  it('is as it was where power fails at any moment of the move', async () => {
    for (const afterMs of [0, 1, 2, 4, 8, 16, 30, 60]) {
      const cluster = await aCluster(`power ${afterMs}`, 1);
      const leader = await cluster.leaderOf('orders', 0);
      const before = await directoriesOf(cluster, leader);
      const to = (before['/disk2'] as string[]).length > 0 ? '/disk3' : '/disk2';
      expect(await move(cluster, leader, 0, to)).toBe(0);
      await cluster.run(afterMs / 1000);
      await loseAndReturn(cluster, leader);
      await allInSync(cluster);
      const after = await directoriesOf(cluster, leader);
      expect(Object.values(after).flat()).toEqual(['0']);
      expect((await cluster.fetch(leader, 'orders', 0, 0)).errorCode).toBeLessThan(7);
      expect(cluster.warnings.filter((text) => text.includes('missing'))).toEqual([]);
    }
  });

  it('leaves nothing behind that a power loss could bring back', async () => {
    const cluster = await aCluster('behind', 1);
    await cluster.run(40);
    const { tree } = cluster.machine(1).disk;
    const { durable } = tree.get('data') as Directory;
    expect(durable.has('orders-0')).toBe(true);
    await move(cluster, 1, 0, '/disk2');
    await cluster.until('its removal', () => tree.get('data/orders-0') === null);
    await cluster.run(0.05);
    expect(durable.has('orders-0')).toBe(false);
  });

  it('is not served from its former copy while its new directory is offline', async () => {
    const cluster = await aCluster('former', 1);
    const { disk } = cluster.machine(1);
    await move(cluster, 1, 0, '/disk2');
    await cluster.world.runWhile(
      () => disk.tree.get('disk2/orders-0/partition.metadata') === null,
      Infinity,
    );
    cluster.machine(1).crash();
    disk.faults.breakDirectory('disk2');
    await comeBack(cluster, 1);
    expect(disk.tree.get('data/orders-0')).not.toBeNull();
    expect(await directoriesOf(cluster, 1)).toEqual({ '/data': [], '/disk2': 56, '/disk3': [] });
    disk.faults.mendDirectory('disk2');
    await stopAndReturn(cluster, 1);
    await allInSync(cluster);
    expect(await directoriesOf(cluster, 1)).toEqual({ '/data': [], '/disk2': ['0'], '/disk3': [] });
  });

  it('is told where there is no such directory, or one that has failed', async () => {
    const cluster = await aCluster('refused', 1);
    expect(await move(cluster, 1, 0, '/disk9')).toBe(errorCode.logDirNotFound);
    expect(await move(cluster, 1, 7, '/disk2')).toBe(errorCode.replicaNotAvailable);
  });
});
