import { describe, expect, it } from 'vitest';
import { configResource } from '../../../src/kafka/metadata/config-def.ts';
import { offsetsTopic } from '../../../src/kafka/metadata/internal-topics.ts';
import { throttleConfigs } from '../../../src/kafka/metadata/throttle-configs.ts';
import { findCoordinatorApi } from '../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { alterReplicaLogDirsApi } from '../../../src/kafka/protocol/apis/34-alter-replica-log-dirs.ts';
import { describeLogDirsApi } from '../../../src/kafka/protocol/apis/35-describe-log-dirs.ts';
import { incrementalAlterConfigsApi } from '../../../src/kafka/protocol/apis/44-incremental-alter-configs.ts';
import { alterPartitionReassignmentsApi } from '../../../src/kafka/protocol/apis/45-alter-partition-reassignments.ts';
import { TestCluster } from './cluster.ts';

const batch = ['x'.repeat(10_000)];

async function set(cluster: TestCluster, resource: string, name: string, value: string | null) {
  const resourceType = /^\d*$/.test(resource) ? configResource.broker : configResource.topic;
  const configs = [{ name, value, configOperation: value === null ? 1 : 0 }];
  const { responses } = await cluster.call(Number(resource) || 1, incrementalAlterConfigsApi, 1, {
    resources: [{ resourceType, resourceName: resource, configs }],
    validateOnly: false,
  });
  expect(responses[0]!.errorCode).toBe(0);
  await cluster.run(1);
}

/** Returns the virtual seconds until `orders-0` has exactly these replicas in sync. */
async function reassign(cluster: TestCluster, replicas: number[]): Promise<number> {
  const beganUs = cluster.world.now;
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas }] }];
  await cluster.call(1, alterPartitionReassignmentsApi, 1, { topics });
  await cluster.metadataWhere(
    1,
    'reassigned',
    ({ topics }) => topics[0]!.partitions[0]!.isrNodes.toSorted().join() === replicas.join(),
  );
  return (cluster.world.now - beganUs) / 1e6;
}

/** Broker 1 alone has 200 kB of `orders-0`, and a fetch returns one batch. */
async function filled(): Promise<TestCluster> {
  const settings = { replicaFetchMaxBytes: 10_000 };
  const cluster = new TestCluster({ brokers: [1, 2], controllers: [1], settings });
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', 1, 1);
  await cluster.leaderOf('orders', 0);
  await reassign(cluster, [1]);
  for (let i = 0; i < 20; i++) await cluster.produce(1, 'orders', 0, batch);
  return cluster;
}

describe.each([
  ['leader', '1'],
  ['follower', '2'],
] as const)('the %s-side throttle', (side, broker) => {
  const { rate, replicas } = throttleConfigs[side];

  it.each([
    [broker, `0:${broker}`],
    ['', '*'],
  ])('limits a new replica to the rate of broker "%s", with the list %s', async (owner, list) => {
    const cluster = await filled();
    await set(cluster, owner, rate, '10000');
    await set(cluster, 'orders', replicas, list);
    const seconds = await reassign(cluster, [1, 2]);
    expect(seconds).toBeGreaterThan(16);
    expect(seconds).toBeLessThan(24);
  });

  it('does not limit a replica that is not listed', async () => {
    const cluster = await filled();
    await set(cluster, '', rate, '10000');
    await set(cluster, 'orders', replicas, `1:${broker},0:${3 - Number(broker)}`);
    expect(await reassign(cluster, [1, 2])).toBeLessThan(2);
  });

  it('ends when the rate is deleted, and never limits an in-sync replica', async () => {
    const cluster = await filled();
    await set(cluster, '', rate, '1');
    await set(cluster, 'orders', replicas, '*');
    await expect(reassign(cluster, [1, 2])).rejects.toThrow('not reassigned');
    await set(cluster, '', rate, null);
    expect(await reassign(cluster, [1, 2])).toBeLessThan(2);
    await set(cluster, '', rate, '1');
    const beganUs = cluster.world.now;
    for (let i = 0; i < 20; i++)
      expect((await cluster.produce(1, 'orders', 0, batch)).errorCode).toBe(0);
    expect(cluster.world.now - beganUs).toBeLessThan(500_000);
  });
});

it('accepts the lists of throttled replicas for an internal topic', async () => {
  const cluster = new TestCluster();
  await cluster.allBrokersLive();
  await cluster.call(1, findCoordinatorApi, 1, { key: 'group', keyType: 0 });
  await cluster.leaderOf(offsetsTopic, 0);
  await set(cluster, offsetsTopic, throttleConfigs.leader.replicas, '0:1');
  await set(cluster, offsetsTopic, throttleConfigs.leader.replicas, null);
});

it('limits a move between log directories', async () => {
  const cluster = new TestCluster({ brokers: [1], moreLogDirectories: ['disk2'] });
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', 1, 1);
  await cluster.leaderOf('orders', 0);
  for (let i = 0; i < 4; i++) await cluster.produce(1, 'orders', 0, ['x'.repeat(900_000)]);
  await set(cluster, '1', throttleConfigs.directory.rate, '300000');
  const holding = async (holds: boolean) =>
    (await cluster.call(1, describeLogDirsApi, 4, { topics: null })).results
      .filter(({ topics }) => topics.some(({ partitions }) => partitions.length > 0) === holds)
      .map(({ logDir }) => logDir);
  const [path] = await holding(false);
  const dirs = [{ path: path!, topics: [{ name: 'orders', partitions: [0] }] }];
  await cluster.call(1, alterReplicaLogDirsApi, 2, { dirs });
  await cluster.run(8);
  expect(await holding(true)).toHaveLength(2);
  await cluster.run(3);
  expect(await holding(true)).toEqual([path]);
});
