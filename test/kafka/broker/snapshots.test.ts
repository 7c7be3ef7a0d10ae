import { describe, expect, it } from 'vitest';
import type { NodeSettings } from '../../../src/kafka/config.ts';
import { fetchSnapshotApi } from '../../../src/kafka/protocol/apis/59-fetch-snapshot.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import {
  decodeSnapshot,
  encodeSnapshot,
  parseSnapshotFileName,
} from '../../../src/kafka/raft/snapshots/snapshot-format.ts';
import { TestCluster } from './cluster.ts';
import { damages, Files } from './damage.ts';

const directory = 'data/__cluster_metadata-0';
const eager = {
  metadataLogMaxRecordBytesBetweenSnapshots: 1,
  metadataLogSegmentMs: 1,
  metadataMaxRetentionBytes: 1,
  controllerQuorumFetchSnapshotMaxBytes: 100,
};

/** Node 1 is the only voter, and node 2 an observer. */
async function started(settings: Partial<NodeSettings> = eager, brokers = [1, 2]) {
  const cluster = new TestCluster({ brokers, controllers: [1], settings });
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', 1, brokers.length);
  await cluster.run(1);
  return cluster;
}

const filesOf = (cluster: TestCluster, node: number) => new Files(cluster.machine(node).disk);
const namesOf = (cluster: TestCluster, node: number, suffix = '.checkpoint'): string[] =>
  filesOf(cluster, node)
    .list(directory)
    .filter((name) => name.endsWith(suffix));
const fetched = ({ observations }: TestCluster) =>
  observations.filter((one) => one.kind === 'snapshot-stored' && one.origin === 'fetched');
const topicsOf = async (cluster: TestCluster, node: number) =>
  (await cluster.metadataWhere(node, 'up', () => true)).topics.map(({ name }) => name);

function damageNewest(cluster: TestCluster, node: number, how = 'flipped'): void {
  const path = `${directory}/${namesOf(cluster, node).at(-1)}`;
  damages[how]!(filesOf(cluster, node), path, { older: new Map(), other: null });
}

describe('a snapshot file', () => {
  const id = { endOffset: 9, epoch: 2 };
  const values = [new Uint8Array(1_048_576), Uint8Array.of(1), Uint8Array.of(2)];

  it('keeps its records across several batches', () => {
    const content = decodeSnapshot(id, encodeSnapshot(id, { timestampMs: 5, control: [], values }));
    expect(content?.timestampMs).toBe(5);
    expect(content?.values.map(({ length }) => length)).toEqual([1_048_576, 1, 1]);
  });

  it('is rejected if it is cut anywhere or any byte is changed', () => {
    const bytes = encodeSnapshot(id, { timestampMs: 5, control: [], values: values.slice(1) });
    for (let at = 0; at < bytes.length; at++) {
      expect(decodeSnapshot(id, bytes.subarray(0, at))).toBeNull();
      expect(decodeSnapshot(id, bytes.with(at, bytes[at]! ^ 1))).toBeNull();
    }
  });
});

describe('snapshots', () => {
  it('bound the log, and a node restarts from one after a power loss', async () => {
    const cluster = await started();
    for (let i = 0; i < 10; i++) await cluster.createTopic(`t${i}`, 1, 1);
    await cluster.run(1);
    expect(namesOf(cluster, 1)).toHaveLength(1);
    expect(namesOf(cluster, 1, '.log')).toHaveLength(1);
    cluster.machine(1).powerLoss();
    cluster.start(1);
    expect(await topicsOf(cluster, 1)).toHaveLength(11);
  });

  it('are taken and deleted by age, also on a single idle node', async () => {
    const settings = { metadataLogMaxSnapshotIntervalMs: 10_000, metadataMaxRetentionMs: 30_000 };
    const cluster = await started(settings, [1]);
    expect(namesOf(cluster, 1)).toEqual([]);
    await cluster.run(12);
    await cluster.createTopic('second', 1, 1);
    await cluster.run(12);
    const [first, second] = namesOf(cluster, 1);
    expect(first).toMatch(/^\d{20}-0000000001\.checkpoint$/);
    await cluster.run(10);
    expect(namesOf(cluster, 1)).toEqual([second]);
  });

  it('bring a running broker across the re-creation of a topic', async () => {
    const cluster = await started();
    await cluster.produce(await cluster.leaderOf('orders', 0), 'orders', 0, ['old']);
    await cluster.createTopic('gone', 1, 2);
    const link = cluster.world.network.link('m1', 'm2');
    link.block();
    await cluster.deleteTopics(['orders', 'gone']);
    await cluster.createTopic('orders', 2, 2);
    await cluster.run(3);
    link.unblock();
    await cluster.until('a fetched snapshot', () => fetched(cluster).length > 0);
    await cluster.run(3);
    const files = filesOf(cluster, 2);
    expect(files.list('data').filter((name) => /^(orders|gone)/.test(name))).toEqual([
      'orders-0',
      'orders-1',
    ]);
    const leader = await cluster.leaderOf('orders', 0);
    expect((await cluster.produce(leader, 'orders', 0, ['new'])).baseOffset).toBe(0);
    expect(cluster.exits).toEqual([]);
  });

  it('are served in chunks, with Kafka’s errors', async () => {
    const cluster = await started();
    const snapshotId = parseSnapshotFileName(namesOf(cluster, 1)[0]!)!;
    const ask = async (look: object) => {
      const partitions = [
        { partition: 0, currentLeaderEpoch: 1, snapshotId, position: 0, ...look },
      ];
      const topics = [{ name: '__cluster_metadata', partitions }];
      const body = { maxBytes: 10, topics };
      return (await cluster.callController(1, fetchSnapshotApi, 1, body)).topics[0]!.partitions[0]!;
    };
    const { size, unalignedRecords } = await ask({ position: 3 });
    const file = filesOf(cluster, 1).bytes(`${directory}/${namesOf(cluster, 1)[0]}`)!;
    expect([size, [...unalignedRecords]]).toEqual([file.length, [...file.subarray(3, 13)]]);
    for (const position of [-1, size])
      expect((await ask({ position })).errorCode).toBe(errorCode.positionOutOfRange);
    const unknown = { snapshotId: { ...snapshotId, epoch: 9 } };
    expect((await ask(unknown)).errorCode).toBe(errorCode.snapshotNotFound);
    expect((await ask({ currentLeaderEpoch: 0 })).errorCode).toBe(errorCode.fencedLeaderEpoch);
  });
});

describe('a damaged snapshot', () => {
  it('is set aside where the log still has its records, and a partial one is deleted', async () => {
    const cluster = await started({ ...eager, metadataMaxRetentionBytes: -1 });
    cluster.machine(1).crash();
    damageNewest(cluster, 1, 'cut behind a batch');
    filesOf(cluster, 1).write(`${directory}/${namesOf(cluster, 1)[0]}.part`, Uint8Array.of(1));
    cluster.start(1);
    expect(await topicsOf(cluster, 1)).toEqual(['orders']);
    expect(namesOf(cluster, 1, '.checkpoint.aside')).toHaveLength(1);
    expect(namesOf(cluster, 1, '.part')).toEqual([]);
  });

  it.each(['flipped', 'deleted'])('that is needed (%s) stops a voter', async (how) => {
    const cluster = await started();
    cluster.machine(1).crash();
    damageNewest(cluster, 1, how);
    cluster.start(1);
    await cluster.run(1);
    expect(cluster.exits.at(-1)).toMatch(/m1: 1 .* has no intact snapshot of the records below/);
    expect(namesOf(cluster, 1, '.aside')).toEqual([]);
  });

  it('is fetched again by an observer, and rewritten by the leader that serves it', async () => {
    const cluster = await started();
    cluster.machine(2).crash();
    damageNewest(cluster, 2);
    filesOf(cluster, 1).overwrite(`${directory}/${namesOf(cluster, 1)[0]}`, Uint8Array.of(9));
    cluster.start(2);
    await cluster.until('a fetched snapshot', () => fetched(cluster).length > 0, 2);
    expect(await topicsOf(cluster, 2)).toEqual(['orders']);
  });
});

it('an observer recovers from a power loss at any moment of an installation', async () => {
  const cluster = await started();
  for (let events = 0; events < 40; events += 2) {
    cluster.machine(2).powerLoss();
    await cluster.createTopic(`t${events}`, 1, 1);
    await cluster.run(0.2);
    cluster.start(2);
    const isWriting = () => namesOf(cluster, 2, '.checkpoint.part').length > 0;
    await cluster.until('a download', isWriting);
    let left = events;
    await cluster.until('some events', () => left-- <= 0);
  }
  expect(await topicsOf(cluster, 2)).toHaveLength(21);
  expect(cluster.exits).toEqual([]);
});
