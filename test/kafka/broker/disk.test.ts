import { describe, expect, it } from 'vitest';
import type { Host } from '../../../src/host/host.ts';
import {
  type FormerShutdown,
  noMark,
  readFormerShutdown,
  removeCleanShutdownMark,
  writeCleanShutdownMark,
} from '../../../src/kafka/broker/lifecycle/clean-shutdown.ts';
import { dataFiles } from '../../../src/kafka/broker/lifecycle/data-files.ts';
import { heedFindings } from '../../../src/kafka/broker/lifecycle/former-life.ts';
import { openIdentity, openLogDirectory } from '../../../src/kafka/broker/lifecycle/identity.ts';
import {
  formerOfAll,
  foundDirectory,
  openDirectories,
} from '../../../src/kafka/broker/lifecycle/log-directories.ts';
import { kafkaNode } from '../../../src/kafka/broker/node.ts';
import { type BrokerRules, kafkaBrokerRules } from '../../../src/kafka/broker/rules.ts';
import { withChecksum, writeText } from '../../../src/kafka/log/durable-file.ts';
import { observeNothing } from '../../../src/kafka/observation.ts';
import { noElection } from '../../../src/kafka/raft/election-state.ts';
import { QuorumStateFile } from '../../../src/kafka/raft/quorum-state-file.ts';
import { formatMetadata } from '../../../src/kafka/replication/directories/replica-directory.ts';
import { noSuspects } from '../../../src/kafka/replication/directories/replica-store.ts';
import { World } from '../../../src/sim/world.ts';
import { wrongRulesOf } from '../../kafka-suite/bugs/wrong-rules-of.ts';
import { configOf, ordersId } from './ask.ts';
import { TestCluster } from './cluster.ts';
import { Files } from './damage.ts';

/** Runs `procedure` in a process of machine m1 to its end; rejects as it does. */
async function inProcess<T>(world: World, procedure: (host: Host) => Promise<T>): Promise<T> {
  const outcome: { value?: T; error?: unknown; settled: boolean } = { settled: false };
  world.machine('m1').restart((host) => {
    procedure(host)
      .then(
        (value) => {
          outcome.value = value;
        },
        (error: unknown) => {
          outcome.error = error;
        },
      )
      .finally(() => {
        outcome.settled = true;
      });
    return { stop() {} };
  });
  await world.runWhile(() => !outcome.settled, world.now + 10_000_000);
  if (outcome.error !== undefined) throw outcome.error;
  return outcome.value as T;
}

function aWorld(): World {
  const world = new World({ seed: 'disk' });
  world.addMachine('m1');
  return world;
}

const segment = 'orders-0/00000000000000000000.log';
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

/** A replica with three bytes in its segment. */
function putReplica(world: World, directory: string): Files {
  const files = new Files(world.machine('m1').disk);
  const metadata = formatMetadata({ id: ordersId, index: 0, moves: 0 });
  files.write(`${directory}/orders-0/partition.metadata`, bytesOf(metadata));
  files.write(`${directory}/${segment}`, bytesOf('abc'));
  return files;
}

describe('the identity of a disk', () => {
  it('is made on the first start and the same ever after, power loss or not', async () => {
    const world = aWorld();
    const first = await inProcess(world, (host) => openIdentity(host, configOf(1)));
    expect(first.directoryId).toMatch(/^[A-Za-z0-9_-]{22}$/);
    world.machine('m1').powerLoss();
    const again = await inProcess(world, (host) => openIdentity(host, configOf(1)));
    expect(again).toEqual({ ...first, isNew: false });
  });

  it('is another on a disk that was replaced', async () => {
    const world = aWorld();
    const first = await inProcess(world, (host) => openIdentity(host, configOf(1)));
    world.machine('m1').wipe();
    expect(await inProcess(world, (host) => openIdentity(host, configOf(1)))).not.toEqual(first);
  });

  it('does not let another node or another cluster use it, and says which field is wrong', async () => {
    const world = aWorld();
    await inProcess(world, (host) => openIdentity(host, configOf(1)));
    await expect(inProcess(world, (host) => openIdentity(host, configOf(2)))).rejects.toThrow(
      "data/meta.properties says node.id=1, but this node's node.id is 2",
    );
    await expect(
      inProcess(world, (host) => openIdentity(host, { ...configOf(1), clusterId: 'other' })),
    ).rejects.toThrow('data/meta.properties says cluster.id=ordeal-test-cluster-id');
  });

  it('is read as Java reads properties, and refused where a field is lacking', async () => {
    const opened = (...lines: string[]) =>
      inProcess(aWorld(), async (host) => {
        host.disk.makeDirectory('more');
        const text = ['cluster.id=ordeal-test-cluster-id', ' node.id = 1 ', ...lines].join('\n');
        await writeText(host.disk, 'more', 'meta.properties', text);
        return openLogDirectory(host, configOf(1), 'more');
      });
    expect(await opened('version=1', '', '#version=2', 'directory.id=d')).toBe('d');
    await expect(opened('version=1')).rejects.toThrow('has no directory.id');
    await expect(opened('directory.id=d')).rejects.toThrow('has no version');
  });

  it('is made anew beside an election only where that is the first, of epoch 0', async () => {
    const openedAfter = (epoch: number) =>
      inProcess(aWorld(), async (host) => {
        await openIdentity(host, configOf(1));
        const state = new QuorumStateFile(host.disk, 'data/__cluster_metadata-0');
        await state.write({ ...noElection, epoch }, 0);
        host.disk.remove('data/meta.properties');
        return openIdentity(host, configOf(1));
      });
    expect((await openedAfter(0)).isNew).toBe(true);
    await expect(openedAfter(1)).rejects.toThrow('there is data beside it (an election)');
  });

  it.each(['', 'var/data'])('outlasts a power loss in the data directory "%s"', async (path) => {
    const world = aWorld();
    const config = { ...configOf(1), dataDirectory: path };
    const first = await inProcess(world, async (host) => {
      host.disk.makeDirectory('var');
      await host.disk.syncDirectory('');
      return openIdentity(host, config);
    });
    world.machine('m1').powerLoss();
    const again = await inProcess(world, (host) => openIdentity(host, config));
    expect(again).toEqual({ ...first, isNew: false });
  });

  it('ends a process that is not who the disk says', async () => {
    const world = aWorld();
    await inProcess(world, (host) => openIdentity(host, configOf(1)));
    const exits: string[] = [];
    world.machine('m1').onExit = (code, reason) => exits.push(`${code} ${reason}`);
    world.machine('m1').restart(kafkaNode(configOf(2)));
    await world.runUntil(world.now + 1_000_000);
    expect(exits).toEqual([
      expect.stringMatching(
        /^1 data.meta.properties says node.id=1, but this node's .* is 2: give/,
      ),
    ]);
    expect(world.failure).toBeNull();
  });
});

describe('the mark of a clean shutdown', () => {
  const take = (world: World) =>
    inProcess(world, async (host) => {
      const former = readFormerShutdown(host.disk, 'data');
      await removeCleanShutdownMark(host.disk, 'data');
      return former;
    });
  const write = (world: World) =>
    inProcess(world, async (host) => {
      host.disk.makeDirectory('data');
      await host.disk.syncDirectory('');
      await writeCleanShutdownMark(host.disk, 'data', 70);
    });

  it('is read once: it is durably gone afterwards', async () => {
    const world = aWorld();
    expect(await take(world)).toEqual({ clean: false, brokerEpoch: -1, findings: null });
    await write(world);
    world.machine('m1').powerLoss();
    expect(await take(world)).toEqual({ clean: true, brokerEpoch: 70, findings: [] });
    world.machine('m1').powerLoss();
    expect(await take(world)).toEqual({ clean: false, brokerEpoch: -1, findings: null });
  });

  it('outlives the start of a process under a wrong rule, and another believes it (Redpanda 9711)', async () => {
    const markAfterStart = async (wrong: Partial<BrokerRules>): Promise<FormerShutdown> => {
      const world = aWorld();
      await inProcess(world, (host) => openIdentity(host, configOf(1)));
      await write(world);
      const node = kafkaNode(configOf(1), observeNothing, {
        broker: { ...kafkaBrokerRules, ...wrong },
      });
      world.machine('m1').restart(node);
      await world.runUntil(world.now + 5_000_000);
      world.machine('m1').crash();
      const rules = { ...kafkaBrokerRules, ...wrong };
      return inProcess(world, async (host) => readFormerShutdown(host.disk, 'data', rules));
    };
    expect(await markAfterStart({})).toEqual(noMark);
    // The files that have come since contradict it.
    const kept = await markAfterStart(wrongRulesOf('Redpanda-9711-mark', 'broker'));
    expect(kept).toMatchObject({ clean: false, brokerEpoch: 70 });
    expect(await markAfterStart(wrongRulesOf('Redpanda-9711', 'broker'))).toMatchObject({
      clean: true,
      brokerEpoch: 70,
    });
  });

  it('counts for several directories only where all are there, clean, and of one epoch', () => {
    const clean = { clean: true, brokerEpoch: 70, findings: [] };
    const suspects = { changed: new Set<string>(), altered: new Set<string>() };
    const ofAll = (last: Partial<FormerShutdown>, missing: string[] = []) => {
      const formers = [clean, clean, { ...clean, ...last }];
      const found = formers.map((one) => foundDirectory({ path: '', id: '' }, one, suspects));
      return formerOfAll({ found, missing });
    };
    expect(ofAll({})).toEqual(clean);
    for (const former of [ofAll({ clean: false }), ofAll({ brokerEpoch: 69 }), ofAll({}, ['x'])]) {
      expect(former).toEqual({ clean: false, brokerEpoch: -1, findings: [] });
    }
  });

  it('makes suspects of what contradicts it, and a mere broker fetches metadata anew', async () => {
    const config = { ...configOf(1), roles: { broker: true, controller: false } };
    const quorum = '__cluster_metadata-0';
    await inProcess(aWorld(), async (host) => {
      await openIdentity(host, config);
      const missing = (path: string) => ({ path, problem: 'is missing' });
      const heed = (...paths: string[]) => heedFindings(host, config, 'data', paths.map(missing));
      expect(heed('a-0/0.index', 'b-0/0.snapshot', 'c-checkpoint', 'd.index-0/0.log')).toEqual({
        changed: new Set(['a-0', 'b-0', 'c-checkpoint', 'd.index-0']),
        altered: new Set(['d.index-0']),
      });
      expect(host.disk.exists(`data/${quorum}`)).toBe(true);
      heed(`${quorum}/quorum-state`);
      expect(host.disk.list('data')).toEqual([expect.stringMatching(/damaged/), 'meta.properties']);
    });
  });

  it('proves nothing when it cannot be read', async () => {
    const world = aWorld();
    await write(world);
    await inProcess(world, async (host) => host.disk.open('data/.kafka_cleanshutdown').truncate(5));
    expect(await take(world)).toEqual({ clean: false, brokerEpoch: -1, findings: null });
  });

  it('is written though a directory stands in the place of a file, which then contradicts it', async () => {
    const world = aWorld();
    await inProcess(world, async (host) => {
      host.disk.makeDirectory('data');
      host.disk.makeDirectory('data/meta.properties');
      await host.disk.syncDirectory('');
    });
    await write(world);
    const findings = [{ path: 'meta.properties', problem: 'was not there before' }];
    expect(await take(world)).toEqual({ clean: false, brokerEpoch: 70, findings });
  });

  it('is written only when every log was recovered and closed (KAFKA-13773)', () => {
    const may = kafkaBrokerRules.mayMarkCleanShutdown;
    expect(may({ recovered: true, closed: true })).toBe(true);
    expect(may({ recovered: false, closed: true })).toBe(false);
    expect(may({ recovered: true, closed: false })).toBe(false);
    const wrong = wrongRulesOf('KAFKA-13773', 'broker').mayMarkCleanShutdown;
    expect(wrong?.({ recovered: false, closed: true })).toBe(true);
  });

  it('counts with its epoch only where nothing contradicts it (KAFKA-18635)', () => {
    expect(kafkaBrokerRules.previousBrokerEpoch(false, 7)).toBe(-1);
    const wrong = wrongRulesOf('KAFKA-18635-broker', 'broker').previousBrokerEpoch;
    expect(wrong?.(false, 7)).toBe(7);
  });
});

describe('files that a mark names', () => {
  async function marked() {
    const world = aWorld();
    const files = putReplica(world, 'data');
    await inProcess(world, (host) => writeCleanShutdownMark(host.disk, 'data', 70));
    const read = () => inProcess(world, async (host) => readFormerShutdown(host.disk, 'data'));
    return { world, files, faults: world.machine('m1').disk.faults, read };
  }
  const path = `data/${segment}`;

  it('are those that the next process relies on, and none of anybody else', async () => {
    const { world, files } = await marked();
    const ours = [
      'meta.properties',
      'replication-offset-checkpoint',
      'recovery-point-offset-checkpoint',
      '__cluster_metadata-0/quorum-state',
    ];
    const others = ['notes', 'orders-0/notes', 'backup-0/00000000000000000000.log'];
    for (const name of [...ours, ...others]) files.write(`data/${name}`, bytesOf('x'));
    const named = await inProcess(world, async (host) => dataFiles(host.disk, 'data'));
    expect(named).toEqual([...ours, segment, 'orders-0/partition.metadata']);
  });

  it.each<[string, string, (given: Awaited<ReturnType<typeof marked>>) => unknown]>([
    [segment, 'is missing (3 bytes)', ({ files }) => files.remove(path)],
    [segment, 'has 2 bytes instead of 3', ({ files }) => files.write(path, bytesOf('ab'))],
    [segment, 'has other bytes than before (3 of them)', ({ faults }) => faults.flip(path, 1, 4)],
    [segment, 'cannot be read', ({ faults }) => faults.breakSector(path, 0)],
    ['orders-0', 'is missing, with all in it', ({ files }) => files.remove('data/orders-0')],
  ])('contradict it where %s %s', async (where, problem, damage) => {
    const given = await marked();
    damage(given);
    const findings = [{ path: where, problem }];
    expect(await given.read()).toEqual({ clean: false, brokerEpoch: 70, findings });
  });

  it('get no mark where one cannot be read', async () => {
    const { world, faults } = await marked();
    faults.breakSector(path, 0);
    const writing = inProcess(world, (host) => writeCleanShutdownMark(host.disk, 'data', 71));
    await expect(writing).rejects.toThrow('EIO');
  });

  it('prove nothing under a mark of another version', async () => {
    const { files, read } = await marked();
    const mark = JSON.stringify({ version: 1, brokerEpoch: 70, files: [] });
    files.write('data/.kafka_cleanshutdown', bytesOf(withChecksum(mark)));
    expect(await read()).toEqual(noMark);
  });
});

describe('further log directories', () => {
  const first = foundDirectory({ path: 'data', id: 'first' }, noMark, noSuspects);
  const open = (world: World, moreLogDirectories: string[], rules = kafkaBrokerRules) =>
    inProcess(world, (host) =>
      openDirectories(host, { ...configOf(1), moreLogDirectories }, rules, first),
    );

  it('are each found as they were left, or done without where they cannot be read', async () => {
    const world = aWorld();
    const before = await open(world, ['marked', 'bare', 'broken']);
    const files = putReplica(world, 'marked');
    await inProcess(world, (host) => writeCleanShutdownMark(host.disk, 'marked', 70));
    files.remove(`marked/${segment}`);
    world.machine('m1').disk.faults.breakDirectory('broken');
    await open(world, ['marked'], { ...kafkaBrokerRules, removesMarkAtStart: () => false });
    const { found, missing } = await open(world, ['marked', 'broken', 'bare']);
    const orders = new Set(['orders-0']);
    expect(found.map(({ path, logs }) => [path, logs])).toEqual([
      ['data', { cleanShutdown: false, suspects: noSuspects }],
      ['marked', { cleanShutdown: true, suspects: { changed: orders, altered: orders } }],
      ['bare', { cleanShutdown: false, suspects: noSuspects }],
    ]);
    expect(found.map(({ id }) => id)).toEqual(before.found.slice(0, 3).map(({ id }) => id));
    expect(missing).toEqual(['broken']);
  });

  it('are refused, not done without, where they hold a replica and no identity', async () => {
    const world = aWorld();
    putReplica(world, 'more');
    await expect(open(world, ['more'])).rejects.toThrow(
      'more/meta.properties is missing, but there is data beside it (orders-0)',
    );
  });
});

describe('a disk that fails', () => {
  const aCluster = async () => {
    const cluster = new TestCluster();
    await cluster.allBrokersLive();
    await cluster.createTopic('orders', 1, 3, { 'min.insync.replicas': '2' });
    const leader = await cluster.leaderOf('orders', 0);
    const asker = cluster.brokers.find((id) => id !== leader) ?? 0;
    return { cluster, leader, asker };
  };

  it('full: the leader halts, another takes over, and it comes back once there is room', async () => {
    const { cluster, leader, asker } = await aCluster();
    await cluster.produce(leader, 'orders', 0, ['a']);
    cluster.machine(leader).disk.faults.full = true;
    await cluster.tryProduce(leader, 'orders', 0, ['b']);
    await cluster.until('the halt', () => cluster.exits.length > 0);
    expect(cluster.exits[0]).toMatch(new RegExp(`^m${leader}: 1 .*ENOSPC`));
    await cluster.metadataWhere(asker, 'led by another', ({ topics }) => {
      const leaderId = topics[0]?.partitions[0]?.leaderId ?? -1;
      return leaderId >= 0 && leaderId !== leader;
    });
    const next = await cluster.leaderOf('orders', 0, asker);
    expect((await cluster.fetch(next, 'orders', 0, 0)).values[0]).toBe('a');
    cluster.machine(leader).disk.faults.full = false;
    cluster.start(leader);
    await cluster.metadataWhere(
      asker,
      'in sync',
      ({ topics }) => topics[0]?.partitions[0]?.isrNodes.length === 3,
    );
  });

  it('in a sync at the end of a shutdown: no mark is left', async () => {
    const { cluster, leader } = await aCluster();
    await cluster.produce(leader, 'orders', 0, ['a']);
    cluster.machine(leader).stop();
    cluster.machine(leader).disk.faults.failNextSyncs(1);
    await cluster.until('the exit', () => cluster.exits.length > 0);
    expect(cluster.exits[0]).toMatch(new RegExp(`^m${leader}: 1 `));
    let marked = true;
    cluster.machine(leader).restart((host) => {
      marked = host.disk.exists('data/.kafka_cleanshutdown');
      return { stop() {} };
    });
    await cluster.run(1);
    expect(marked).toBe(false);
  });
});
