import { describe, expect, it } from 'vitest';
import { DiskError } from '../../../src/host/disk.ts';
import { kafkaNode } from '../../../src/kafka/broker/node.ts';
import { kafkaBrokerRules, type ShutdownOutcome } from '../../../src/kafka/broker/rules.ts';
import { metadataApi } from '../../../src/kafka/protocol/apis/03-metadata.ts';
import { MalformedError } from '../../../src/kafka/protocol/malformed.ts';
import { World } from '../../../src/sim/world.ts';
import { configOf } from './ask.ts';
import { TestCluster } from './cluster.ts';
import { Files } from './damage.ts';
import { segment, soleNode } from './sole-node.ts';

const moreLogDirectories = ['disk2', 'disk3'];
const directories = ['data', ...moreLogDirectories];

describe('a node that meets trouble', () => {
  it.each([9092, 9093])('halts, and says why, where its port %i is taken', async (port) => {
    const world = new World({ seed: 'node' });
    const exits: string[] = [];
    const machine = world.addMachine('m1');
    machine.onExit = (code, reason) => exits.push(`${code} ${reason}`);
    const config = configOf(1);
    machine.start((host) => {
      host.network.listen(
        port,
        () => ({ onData() {}, onClose() {} }),
        () => {},
      );
      return kafkaNode({ ...config, voters: config.voters.slice(0, 1) })(host);
    });
    await world.runUntil(10_000_000);
    expect(exits).toEqual([
      expect.stringMatching(`^1 cannot listen on port ${port}: .*another port$`),
    ]);
  });

  describe.each([
    ['starts', 'broker-begun'],
    ['applies metadata', 'metadata-applied'],
  ])('while it %s', (_, kind) => {
    const meeting = (error: Error) =>
      new TestCluster({
        brokers: [1],
        observe(observation) {
          if (observation.kind === kind) throw error;
        },
      });

    it.each([new DiskError('EIO', 'data', 'read'), new MalformedError('no record')])(
      'halts on a $name',
      async (error) => {
        const cluster = meeting(error);
        await cluster.run(3);
        expect(cluster.exits).toEqual([`m1: 1 ${error.message}`]);
        expect(cluster.warnings).toEqual([`m1: node 1 halts: ${error.message}`]);
      },
    );

    it('lets a bug surface as the exception that it is', async () => {
      const cluster = meeting(new TypeError('a bug'));
      await expect(cluster.run(3)).rejects.toThrow('a bug');
      expect([cluster.exits, cluster.warnings]).toEqual([[], []]);
    });
  });
});

describe('the roles of a node', () => {
  it('decide on which ports it listens', async () => {
    const { cluster } = await soleNode({ controllers: [9] });
    const partOfFrame = new Uint8Array(1);
    expect(await cluster.provoke(9, 'controller', partOfFrame)).toBe('waiting');
    expect(await cluster.provoke(1, 'controller', partOfFrame)).toBe('closed');
    expect(await cluster.tryCall(9, metadataApi, 9, { topics: null })).toBe('refused');
  });

  it.each([
    ['a voter', 1, [expect.stringMatching(/^m1: 1 .*quorum-state is missing/)]],
    ['a mere broker', 9, []],
  ])('decide whether it may lose its election: %s', async (_, controller, exits) => {
    const { cluster, machine, files } = await soleNode({ controllers: [controller] });
    machine.crash();
    files.remove('data/__cluster_metadata-0/quorum-state');
    cluster.start(1);
    await cluster.run(1);
    expect(cluster.exits).toEqual(exits);
  });

  it('let a controller that lost its majority decide again once that is back', async () => {
    const { cluster } = await soleNode({ controllers: [8, 9] });
    const state = cluster.observations.findLast((one) => one.kind === 'quorum-state');
    const follower = state?.leader === 8 ? 9 : 8;
    cluster.machine(follower).crash();
    await cluster.run(5);
    cluster.start(follower);
    expect((await cluster.createTopic('audit', 1, 1)).errorCode).toBe(0);
  });
});

describe('a node that is stopped', () => {
  it('steps down, marks each directory with its epoch, and continues that epoch', async () => {
    const { cluster, epoch, stop, markedEpoch, claimAtStart } = await soleNode({
      moreLogDirectories,
    });
    await stop();
    expect(cluster.observations.findLast((one) => one.kind === 'quorum-state')?.role).toBe(
      'resigned',
    );
    expect(directories.map(markedEpoch)).toEqual([epoch, epoch, epoch]);
    expect(await claimAtStart()).toBe(epoch);
    expect(directories.map(markedEpoch)).toEqual([null, null, null]);
    expect([cluster.exits, cluster.warnings]).toEqual([['m1: 0 shut down'], []]);
  });

  it('leaves no mark where its rules forbid one', async () => {
    const outcomes: ShutdownOutcome[] = [];
    const mayMarkCleanShutdown = (outcome: ShutdownOutcome): boolean => {
      outcomes.push(outcome);
      return false;
    };
    const rules = { broker: { ...kafkaBrokerRules, mayMarkCleanShutdown } };
    const { stop, markedEpoch } = await soleNode({ rules });
    await stop();
    expect([outcomes, markedEpoch()]).toEqual([[{ recovered: true, closed: true }], null]);
  });

  it('halts where one directory refuses its mark, and leaves the first unmarked', async () => {
    const { cluster, files, stop, markedEpoch } = await soleNode({ moreLogDirectories });
    files.write('disk3/.kafka_cleanshutdown.tmp/in-the-way', new Uint8Array(1));
    await stop();
    expect(cluster.exits).toEqual([expect.stringMatching(/^m1: 1 EISDIR/)]);
    expect(markedEpoch()).toBeNull();
  });
});

describe('a node that is stopped before it has opened its logs', () => {
  it('begins no role, and marks nothing on a new disk', async () => {
    const cluster = new TestCluster({ brokers: [1] });
    cluster.machine(1).stop();
    await cluster.run(1);
    expect(cluster.exits).toEqual(['m1: 0 shut down']);
    expect(cluster.observations.map(({ kind }) => kind)).toEqual(['metadata-image']);
    const names = new Files(cluster.machine(1).disk).list('data');
    expect(names).toEqual(['__cluster_metadata-0', 'meta.properties']);
  });

  it.each([
    ['clean', true],
    ['followed by damage', false],
  ])('hands on that the last shutdown was %s', async (_, isClean) => {
    const node = await soleNode({ moreLogDirectories });
    await node.stop();
    if (!isClean) node.files.remove(segment);
    node.cluster.start(1);
    await node.stop();
    expect(node.cluster.exits.at(-1)).toBe('m1: 0 shut down');
    const marked = isClean ? node.epoch : null;
    expect(moreLogDirectories.map(node.markedEpoch)).toEqual([marked, marked]);
    expect(await node.claimAtStart()).toBe(marked ?? -1);
  });
});
