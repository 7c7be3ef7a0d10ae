/**
 * Data directories of every release open with everything they held. The fixtures were written by
 * each release's own `serve`: see `write-released-data.ts`.
 */
import { describe, expect, it } from 'vitest';
import type { Disk } from '../../src/host/disk.ts';
import type { Host } from '../../src/host/host.ts';
import { fetchApi } from '../../src/kafka/protocol/apis/01-fetch.ts';
import { offsetFetchApi } from '../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { describeConfigsApi } from '../../src/kafka/protocol/apis/32-describe-configs.ts';
import { describeProducersApi } from '../../src/kafka/protocol/apis/61-describe-producers.ts';
import { listTransactionsApi } from '../../src/kafka/protocol/apis/66-list-transactions.ts';
import { nodeConfig } from '../../src/live/layout.ts';
import type { Machine } from '../../src/sim/machine.ts';
import type { World } from '../../src/sim/world.ts';
import { upgradeDirectory } from '../../src/stored/data-directory/upgrade.ts';
import type { TestCluster } from '../kafka/broker/cluster.ts';
import { Files } from '../kafka/broker/damage.ts';
import { boot, plainWorld } from '../sim/support.ts';
import { clusterOn, install, type Released, released } from './released-data.ts';

const endings = ['clean', 'killed'];
const numbered = (name: string, numbers: readonly number[]): string[] =>
  numbers.map((number) => `${name}-${number}`);

async function read(cluster: TestCluster, topic: string, partition: number, from = 0) {
  const values: string[] = [];
  for (;;) {
    const leader = await cluster.leaderOf(topic, partition);
    const more = await cluster.fetch(leader, topic, partition, from + values.length);
    expect(more.errorCode).toBe(0);
    if (more.values.length === 0) return values;
    values.push(...more.values);
  }
}

/** Starts the cluster and checks what the fixtures of both releases hold. */
async function opened(data: Released, topics: readonly string[]): Promise<TestCluster> {
  const cluster = clusterOn(data);
  await cluster.run(25);
  expect(cluster.exits).toEqual([]);
  expect(cluster.warnings.filter((line) => !/^upgraded|registration/.test(line))).toEqual([]);
  const all = (await cluster.metadata(1)).topics;
  expect(all.map(({ name }) => name).sort()).toEqual(topics);
  const partitions = all.flatMap((topic) => topic.partitions);
  expect(partitions.filter((one) => one.isrNodes.length < one.replicaNodes.length)).toEqual([]);
  expect(await read(cluster, 'orders', 0)).toEqual(numbered('order', [0, 2, 4, 6, 8, 10]));
  expect(await read(cluster, 'orders', 1)).toEqual(numbered('order', [1, 3, 5, 7, 9, 11]));
  expect(await read(cluster, 'single', 0)).toEqual(numbered('single', [0, 1, 2]));
  const appended = await cluster.produce(await cluster.leaderOf('orders', 0), 'orders', 0, ['new']);
  expect(appended).toMatchObject({ errorCode: 0, baseOffset: 6 });
  expect(await configsOf(cluster)).toMatchObject({
    'min.insync.replicas': '2',
    'retention.ms': '-1',
  });
  return cluster;
}

async function configsOf(cluster: TestCluster): Promise<object> {
  const resources = [{ resourceType: 2, resourceName: 'orders', configurationKeys: null }];
  const { results } = await cluster.call(1, describeConfigsApi, 4, { resources });
  return Object.fromEntries(results[0]!.configs.map(({ name, value }) => [name, value]));
}

describe.each(endings)('a data directory (%s)', (ending) => {
  it('of 2ca8315d opens whole', async () => {
    const cluster = await opened(released('2ca8315d', ending), ['orders', 'single', 'trimmed']);
    expect(await configsOf(cluster)).toMatchObject({ 'segment.bytes': '200' });
    const leader = await cluster.leaderOf('trimmed', 0);
    expect((await cluster.fetch(leader, 'trimmed', 0, 8)).logStartOffset).toBe(8);
    expect(await read(cluster, 'trimmed', 0, 8)).toEqual(numbered('trimmed', [8, 9, 10, 11]));
    const topics = [{ name: 'trimmed', partitionIndexes: [0] }];
    const producers = await cluster.call(leader, describeProducersApi, 0, { topics });
    expect(producers.topics[0]?.partitions[0]?.activeProducers).toMatchObject([
      { lastSequence: 11 },
    ]);
  });

  it.each(['2ca0dccc', 'c3e5548e', '7b1d7bca', '29b77c07', 'aa27e856', '6bb45ef1'])(
    'of %s opens with its group and transactions',
    async (commit) => {
      const topics = ['__consumer_offsets', '__transaction_state', 'orders', 'payments', 'single'];
      const cluster = await opened(released(commit, ending), topics);
      const offsets: number[] = [];
      const states: string[] = [];
      for (const node of cluster.brokers) {
        const group = await cluster.call(node, offsetFetchApi, 7, {
          groupId: 'billing',
          topics: null,
        });
        offsets.push(
          ...group.topics.flatMap((one) => one.partitions.map((p) => p.committedOffset)),
        );
        const listed = await cluster.call(node, listTransactionsApi, 0, {
          stateFilters: [],
          producerIdFilters: [],
        });
        states.push(...listed.transactionStates.map((one) => one.transactionState));
      }
      expect(offsets).toEqual([4]);
      expect(states).toEqual(['Ongoing']);
      const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }];
      const fetched = await cluster.call(await cluster.leaderOf('payments', 0), fetchApi, 12, {
        maxWaitMs: 0,
        minBytes: 1,
        isolationLevel: 1,
        topics: [{ topic: 'payments', partitions }],
      });
      expect(fetched.responses[0]?.partitions[0]).toMatchObject({
        highWatermark: 7,
        lastStableOffset: 6,
        abortedTransactions: [{ firstOffset: 2 }],
      });
    },
  );
});

describe.each(['2ca8315d', '2ca0dccc'])('a data directory of %s', (commit) => {
  it.each(endings)('gets a snapshot an hour later, and restarts from it (%s)', async (ending) => {
    const data = released(commit, ending);
    const cluster = clusterOn(data, 3_600_000);
    await cluster.run(25);
    const files = { ...data.files };
    for (const name of Object.keys(files)) if (/^b\d\//.test(name)) delete files[name];
    for (const node of cluster.brokers) {
      for (const [path, bytes] of new Files(cluster.machine(node).disk).copy('data'))
        files[`b${node}/${path.slice('data/'.length)}`] = Buffer.from(bytes).toString('latin1');
    }
    expect(Object.keys(files).filter((name) => name.endsWith('.checkpoint'))).toHaveLength(3);
    expect(files['b1/format.json']).toBe('{"version":4}\n');
    const restarted = clusterOn({ ...data, files }, 3_630_000);
    await restarted.run(25);
    const loaded = restarted.observations.filter(({ kind }) => kind === 'snapshot-loaded');
    expect([loaded.length, restarted.exits]).toEqual([3, []]);
    expect(await read(restarted, 'orders', 0)).toEqual(numbered('order', [0, 2, 4, 6, 8, 10]));
    expect(await configsOf(restarted)).toMatchObject({ 'min.insync.replicas': '2' });
  });
});

/** One node's disk, with a stored directory on it. */
class Node {
  readonly world: World;
  readonly #data: Released;
  machine!: Machine;

  constructor(data: Released, seed = 'upgrade') {
    this.world = plainWorld({ seed });
    this.#data = data;
  }

  async installed(): Promise<this> {
    await this.#run((host) => install(this.#data, 1, host.disk));
    return this;
  }

  get files(): Record<string, string> {
    const copy = [...new Files(this.machine.disk).copy('data')];
    return Object.fromEntries(
      copy.map(([path, bytes]) => [path, Buffer.from(bytes).toString('latin1')]),
    );
  }

  /** Stops before change number `stopAt`. Resolves with whether the upgrade finished. */
  async upgrade(stopAt = Infinity, nodeId = 1): Promise<boolean> {
    const { clusterId } = JSON.parse(this.#data.files['cluster.json']!);
    const config = nodeConfig({ clusterId, brokers: 3, port: 9092 }, nodeId);
    const stopped = new Error('stopped');
    let changes = 0;
    const step = (): void => {
      if (changes++ >= stopAt) throw stopped;
    };
    const error = await this.#run((host) => {
      const disk = { value: stepping(host.disk, step) };
      const stepped = Object.create(host, { disk, log: { value: () => {} } });
      return upgradeDirectory(stepped, { ...config, dataDirectory: 'data' });
    });
    if (error !== null && error !== stopped) throw error;
    return error === null;
  }

  async #run(action: (host: Host) => Promise<void>): Promise<unknown> {
    this.machine?.crash();
    const { machine, host } = await boot(this.world, 'm1');
    this.machine = machine;
    let outcome: unknown;
    action(host).then(
      () => (outcome = null),
      (error) => (outcome = error),
    );
    await this.world.runUntil(this.world.now + 1_000_000);
    return outcome;
  }
}

/** Calls `step` before each call that can change a disk or a file. */
function stepping<T extends object = Disk>(target: T, step: () => void): T {
  return new Proxy(target, {
    get(_, name: string) {
      const member = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...given: unknown[]) => {
        if (/write|truncate|sync|rename|remove|make/.test(name) || given[1] === true) step();
        const result = member.apply(target, given);
        return name === 'open' ? stepping(result, step) : result;
      };
    },
  });
}

describe.each(endings)('the upgrade of a directory of 2ca8315d (%s)', (ending) => {
  const data = released('2ca8315d', ending);

  it('ends with the same files after a crash or a power loss at any step', async () => {
    const whole = await new Node(data).installed();
    await whole.upgrade();
    const expected = whole.files;
    expect(expected['data/format.json']).toBe('{"version":4}\n');
    let step = 0;
    for (let isFinished = false; !isFinished; step++) {
      for (const failure of ['crash', 'powerLoss'] as const) {
        const node = await new Node(data, `${failure}-${step}`).installed();
        isFinished = await node.upgrade(step);
        node.machine[failure]();
        await node.upgrade();
        // Nothing that the finished upgrade relies on may still be in the page cache.
        node.machine.powerLoss();
        await node.upgrade();
        expect(node.files, `${failure} at step ${step}`).toEqual(expected);
      }
    }
    expect(step).toBeGreaterThan(50);
  });

  it('keeps the producer snapshots that were durable', async () => {
    const node = await new Node(data).installed();
    const before = node.files;
    await node.upgrade();
    const path = 'data/trimmed-0/00000000000000000008.snapshot';
    const rows = (text = ''): string[] => text.split('\n').slice(1, -2);
    expect(rows(before[path])).toHaveLength(1);
    expect(rows(node.files[path]).slice(1)).toEqual(rows(before[path]));
  });
});

describe('a directory that is refused', () => {
  const data = released('2ca8315d', 'killed');
  const changed = (path: string, text: string): Released => ({
    ...data,
    files: { ...data.files, [path]: text },
  });

  it.each([
    ['b1/format.json', '{"version":5}', /format version 5.*up to 4\. Upgrade Ordeal/],
    ['b1/format.json', '{"vers', /format\.json is damaged/],
    ['b1/meta.properties', data.files['b2/meta.properties']!, /node\.id=2/],
  ])('stays as it is: %s', async (path, text, message) => {
    const node = await new Node(changed(path, text)).installed();
    const before = node.files;
    await expect(node.upgrade()).rejects.toThrow(message);
    expect(node.files).toEqual(before);
  });
});

it('a node of 2ca8315d that was killed before its first election gets a quorum-state', async () => {
  const { files } = released('2ca8315d', 'killed');
  const early = {
    'cluster.json': files['cluster.json']!,
    'b1/meta.properties': files['b1/meta.properties']!,
    'b1/__cluster_metadata-0/00000000000000000000.log': '',
  };
  const node = await new Node({ writtenAtMs: 0, files: early }).installed();
  await node.upgrade();
  expect(node.files['data/__cluster_metadata-0/quorum-state']).toContain('"leaderEpoch":0');
});
