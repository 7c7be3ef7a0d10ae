import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../src/base/ids.ts';
import { incrementalAlterConfigsApi } from '../../../src/kafka/protocol/apis/44-incremental-alter-configs.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import { GroupCluster } from '../group/cluster.ts';
import { TestCluster } from './cluster.ts';
import { Files } from './damage.ts';

const settings = {
  replicaLagTimeMaxMs: 2_000,
  brokerHeartbeatIntervalMs: 200,
  logScrubIntervalMs: 1_000,
};
const values = Array.from({ length: 30 }, (_, i) => `record ${i}`);

async function aCluster(seed: string, replicas = 3, given = {}): Promise<TestCluster> {
  const cluster = new TestCluster({ seed, settings: { ...settings, ...given } });
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', 1, replicas, { 'internal.segment.bytes': '600' });
  const leader = await cluster.leaderOf('orders', 0);
  for (const value of values) await cluster.produce(leader, 'orders', 0, [value]);
  // Damage hits what is durable, and what nobody writes any more.
  await cluster.run(31);
  return cluster;
}

/** What a flipped bit does to a batch's leader epoch, which its checksum does not cover. */
function raiseLastEpoch(files: Files): void {
  const directory = 'data/orders-0';
  const names = files.list(directory).filter((name) => name.endsWith('.log'));
  const last = names.findLast((name) => files.bytes(`${directory}/${name}`)!.length > 0)!;
  const bytes = files.bytes(`${directory}/${last}`)!;
  let at = 0;
  while (at + batch.sizeInBytes(bytes, at) < bytes.length) at += batch.sizeInBytes(bytes, at);
  batch.setLeaderEpoch(bytes, at, batch.leaderEpoch(bytes, at) + 512);
  files.overwrite(`${directory}/${last}`, bytes);
}

/** A misdirected write: one batch stands where another was, and its checksum is right. */
function exchangeBatches(files: Files): void {
  const path = `data/orders-0/${files.list('data/orders-0').find((name) => name.endsWith('.log'))}`;
  const bytes = files.bytes(path)!;
  const size = batch.sizeInBytes(bytes);
  bytes.copyWithin(size, 2 * size, 3 * size);
  files.overwrite(path, bytes);
}

const recordsOf = (path: string): boolean => /orders-0\/.*\.log$/.test(path);

/** The first answer that is an error. */
async function fetchUntilRefused(cluster: TestCluster, node: NodeId) {
  for (let from = 0; ;) {
    const answer = await cluster.fetch(node, 'orders', 0, from);
    if (answer.errorCode !== 0 || answer.values.length === 0) return answer;
    from += answer.values.length;
  }
}

async function readAll(cluster: TestCluster, node: NodeId): Promise<string[]> {
  const read: string[] = [];
  while (read.length < values.length) {
    const answer = await cluster.fetch(node, 'orders', 0, read.length);
    expect(answer.errorCode).toBe(0);
    read.push(...answer.values);
  }
  return read;
}

describe('a replica whose disk damages what it holds', () => {
  it.each([
    ['leader', 'bits flip'],
    ['follower', 'bits flip'],
    ['leader', 'sectors cannot be read'],
    ['follower', 'sectors cannot be read'],
  ])('is healed while its broker runs: a %s, where %s', async (role, what) => {
    const cluster = await aCluster(`${role} ${what}`);
    const leader = await cluster.leaderOf('orders', 0);
    const affected = role === 'leader' ? leader : cluster.brokers.find((id) => id !== leader)!;
    const { faults } = cluster.machine(affected).disk;
    if (what === 'bits flip') faults.rot(3, recordsOf);
    else faults.breakSectors(2, recordsOf);
    await cluster.run(8);
    expect(cluster.warnings.join('\n')).toMatch(
      new RegExp(`m${affected}: .*orders-0/.*; the replica is fetched anew from its leader`),
    );
    await cluster.metadataWhere(affected, 'in sync again', ({ topics }) => {
      return topics[0]!.partitions[0]!.isrNodes.length === 3;
    });
    // Whoever is left alone has all of it.
    for (const id of cluster.brokers) if (id !== affected) cluster.machine(id).stop();
    await cluster.metadataWhere(affected, 'led by it', ({ topics }) => {
      return topics[0]!.partitions[0]!.leaderId === affected;
    });
    expect(await readAll(cluster, affected)).toEqual(values);
    expect(cluster.exits.filter((text) => !text.endsWith('shut down'))).toEqual([]);
  });

  it('is healed when the cleaner cannot read it, and ends no process', async () => {
    const rare = { logScrubIntervalMs: 3_600_000, logCleanerBackoffMs: 40_000 };
    const cluster = await aCluster('cleaner', 3, rare);
    const leader = await cluster.leaderOf('orders', 0);
    cluster.machine(leader).disk.faults.breakSectors(2, recordsOf);
    const answer = await cluster.call(leader, incrementalAlterConfigsApi, 1, {
      resources: [
        {
          resourceType: 2,
          resourceName: 'orders',
          configs: [{ name: 'cleanup.policy', configOperation: 0, value: 'compact' }],
        },
      ],
      validateOnly: false,
    });
    expect(answer.responses.map(({ errorCode }) => errorCode)).toEqual([0]);
    await cluster.run(30);
    expect(cluster.warnings.join('\n')).toMatch(
      /orders-0\/.* cannot be read; the replica is fetched anew from its leader/,
    );
    expect(cluster.exits).toEqual([]);
  });

  it('is healed when a consumer cannot read it, and ends no process', async () => {
    const cluster = await aCluster('consumer', 3, { logScrubIntervalMs: 3_600_000 });
    const leader = await cluster.leaderOf('orders', 0);
    cluster.machine(leader).disk.faults.breakSectors(2, recordsOf);
    const answer = await fetchUntilRefused(cluster, leader);
    expect(answer).toMatchObject({ errorCode: errorCode.kafkaStorageError, values: [] });
    await cluster.metadataWhere(leader, 'led by another', ({ topics }) => {
      return topics[0]!.partitions[0]!.leaderId !== leader;
    });
    expect(await readAll(cluster, await cluster.leaderOf('orders', 0))).toEqual(values);
    expect(cluster.exits).toEqual([]);
  });

  it('does not end a coordinator that loads it: another one serves', async () => {
    const cluster = await GroupCluster.started({
      settings: { ...settings, logScrubIntervalMs: 3_600_000 },
    });
    await cluster.setBrokerConfig('log.flush.interval.messages', '1');
    await cluster.commit('g', 0, 7);
    await cluster.run(31);
    const first = await cluster.coordinatorOf('g');
    const kept = cluster.observations.find((one) => one.kind === 'offset-committed')!;
    const { replicas } = cluster.observations
      .filter((one) => one.kind === 'partition-committed')
      .find((one) => one.partition === kept.coordinator)!;
    const next = replicas.find((id) => id !== first)!;
    cluster.machine(next).disk.faults.breakSectors(200, (path) => /_offsets.*\.log$/.test(path));
    cluster.machine(first).crash();
    expect(await cluster.committed('g', 0)).toBe(7);
    expect(cluster.warnings.join('\n')).toMatch(/sectors that cannot be read/);
    expect(cluster.exits).toEqual([]);
  });

  it('does not keep its broker from starting: it is put aside, and fetched anew', async () => {
    const cluster = await aCluster('unreadable');
    const leader = await cluster.leaderOf('orders', 0);
    cluster.machine(leader).crash();
    cluster.machine(leader).disk.faults.breakSectors(200, recordsOf);
    cluster.start(leader);
    const other = cluster.brokers.find((id) => id !== leader)!;
    await cluster.metadataWhere(other, 'in sync again', ({ brokers, topics }) => {
      return brokers.length === 3 && topics[0]!.partitions[0]!.isrNodes.length === 3;
    });
    expect(cluster.warnings.join('\n')).toMatch(/orders-0 cannot be read .* moved to /);
    expect(cluster.exits).toEqual([]);
  });

  it.each([
    ['a batch stands in the place of another', exchangeBatches],
    ['a batch has another epoch', raiseLastEpoch],
  ])(
    'is healed at once where a consumer reads it, who is handed none of it: %s',
    async (_, hurt) => {
      const rare = { logScrubIntervalMs: 3_600_000 };
      const cluster = await aCluster('read', 3, rare);
      const leader = await cluster.leaderOf('orders', 0);
      hurt(new Files(cluster.machine(leader).disk));
      const answer = await fetchUntilRefused(cluster, leader);
      expect(answer).toMatchObject({ errorCode: errorCode.corruptMessage, values: [] });
      await cluster.metadataWhere(leader, 'led by another', ({ topics }) => {
        return topics[0]!.partitions[0]!.leaderId !== leader;
      });
      expect(await readAll(cluster, await cluster.leaderOf('orders', 0))).toEqual(values);
    },
  );

  it.each(['leader', 'follower'])(
    'is fetched anew where it starts with an epoch that never was: a %s',
    async (role) => {
      const cluster = await aCluster(`epoch of a ${role}`);
      const leader = await cluster.leaderOf('orders', 0);
      const affected = role === 'leader' ? leader : cluster.brokers.find((id) => id !== leader)!;
      cluster.machine(affected).crash();
      raiseLastEpoch(new Files(cluster.machine(affected).disk));
      // The others notice that it was gone, and drop it.
      await cluster.run(15);
      cluster.start(affected);
      const other = cluster.brokers.find((id) => id !== affected)!;
      await cluster.metadataWhere(other, 'in sync again', ({ brokers, topics }) => {
        return brokers.length === 3 && topics[0]!.partitions[0]!.isrNodes.length === 3;
      });
      expect(await readAll(cluster, await cluster.leaderOf('orders', 0))).toEqual(values);
    },
  );

  it('says so once where nobody else has the records', async () => {
    const cluster = await aCluster('alone', 1);
    const leader = await cluster.leaderOf('orders', 0);
    cluster.machine(leader).disk.faults.rot(1, recordsOf);
    await cluster.run(10);
    const said = cluster.warnings.filter((text) => text.includes('no other replica is in sync'));
    expect(said).toHaveLength(1);
  });
});
