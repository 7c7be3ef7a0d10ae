import { describe, expect, it } from 'vitest';
import { offsetFetchApi } from '../../../src/kafka/protocol/apis/09-offset-fetch.ts';
import { createTopicsApi } from '../../../src/kafka/protocol/apis/19-create-topics.ts';
import { alterConfigsApi } from '../../../src/kafka/protocol/apis/33-alter-configs.ts';
import { brokerRegistrationApi } from '../../../src/kafka/protocol/apis/62-broker-registration.ts';
import { brokerHeartbeatApi } from '../../../src/kafka/protocol/apis/63-broker-heartbeat.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { TestCluster } from './cluster.ts';
import { soleBroker } from './coordinators.ts';
import { Files } from './damage.ts';
import { segment, soleNode } from './sole-node.ts';

const unheard = (): void => {};
const unclean = 'm1: the last shutdown counts as unclean: not all is as it left it';

describe('a broker that starts', () => {
  it.each([
    ['crash', segment],
    ['stop', segment],
    ['stop', 'data/replication-offset-checkpoint'],
  ])('continues no epoch after a %s and the loss of %s', async (end, path) => {
    const { cluster, machine, files, stop, claimAtStart } = await soleNode();
    if (end === 'crash') machine.crash();
    else await stop();
    files.remove(path);
    expect(await claimAtStart()).toBe(-1);
    expect(cluster.warnings.includes(unclean)).toBe(end === 'stop');
  });

  it.each([false, true])(
    'marks the former epoch where nobody registers it, unless files were lost: %s',
    async (isDamaged) => {
      const node = await soleNode({ settings: { initialBrokerRegistrationTimeoutMs: 3000 } });
      await node.stop();
      if (isDamaged) node.files.remove(segment);
      node.divert(brokerRegistrationApi, unheard);
      node.cluster.start(1);
      await node.cluster.run(4);
      const reason = 'no controller registered this broker in time';
      expect(node.cluster.exits.at(-1)).toBe(`m1: 75 ${reason}`);
      expect(node.cluster.warnings).toContain(`m1: node 1 gives up: ${reason}`);
      expect(node.markedEpoch()).toBe(isDamaged ? -1 : node.epoch);
    },
  );

  it('as the last leader of damaged files says so once, and waits until it may lead', async () => {
    const cluster = new TestCluster({ brokers: [1, 2], controllers: [9] });
    await cluster.allBrokersLive();
    await cluster.createTopic('orders', 1, 2);
    await cluster.produce(await cluster.leaderOf('orders', 0), 'orders', 0, ['a']);
    for (const id of [2, 1]) {
      cluster.machine(id).stop();
      await cluster.until('the end', () => cluster.machine(id).state === 'dead');
    }
    new Files(cluster.machine(1).disk).remove(segment);
    cluster.start(1);
    await cluster.run(3);
    const liveAfter = async (value: string) => {
      const configs = [{ name: 'unclean.leader.election.enable', value }];
      const resources = [{ resourceType: 2, resourceName: 'orders', configs }];
      await cluster.call(1, alterConfigsApi, 2, { resources, validateOnly: false });
      await cluster.run(3);
      return (await cluster.metadata(1)).brokers.map(({ nodeId }) => nodeId);
    };
    expect([await liveAfter('false'), await liveAfter('true')]).toEqual([[], [1]]);
    expect(cluster.warnings.filter((line) => line.includes('stays fenced'))).toEqual([
      expect.stringMatching(/leader of orders-0, .* Restore the files; or set unclean\.leader/),
    ]);
  });
});

describe('a broker that serves', () => {
  it('sends no heartbeat for a change of metadata', async () => {
    const { cluster, asked } = await soleNode({ settings: { brokerHeartbeatIntervalMs: 5000 } });
    const count = asked(brokerHeartbeatApi).length;
    await cluster.createTopic('audit', 1, 1);
    await cluster.run(0.5);
    expect(asked(brokerHeartbeatApi)).toHaveLength(count);
  });

  it('sends its heartbeats past a forwarded request, which it gives up in time', async () => {
    const { cluster, asked, divert } = await soleNode({ settings: { requestTimeoutMs: 10_000 } });
    divert(createTopicsApi, unheard);
    const begin = cluster.world.now;
    expect((await cluster.createTopic('audit', 1, 1)).errorCode).toBe(errorCode.requestTimedOut);
    expect((cluster.world.now - begin) / 1e6).toBeCloseTo(10, 1);
    expect([asked(createTopicsApi).length, cluster.warnings]).toEqual([2, []]);
  });

  it('waits half a session for the answer to a heartbeat', async () => {
    const { cluster, divert } = await soleNode();
    const seconds: number[] = [];
    divert(brokerHeartbeatApi, () => seconds.push(cluster.world.now / 1e6));
    await cluster.until('two heartbeats', () => seconds.length === 2);
    expect(seconds[1]! - seconds[0]!).toBeCloseTo(4.5 + 0.1, 1);
  });

  it('tells its groups of a topic that is deleted', async () => {
    const { cluster } = await soleBroker();
    await cluster.commit('g', 0, 1);
    await cluster.deleteTopics(['orders']);
    await cluster.run(1);
    const told = await cluster.call(1, offsetFetchApi, 7, { groupId: 'g', topics: null });
    expect(told).toMatchObject({ errorCode: 0, topics: [] });
  });
});

describe('a broker of which a log directory fails', () => {
  async function withFailure(isHeard: boolean) {
    const settings = { logDirFailureTimeoutMs: 3000 };
    const node = await soleNode({ settings, moreLogDirectories: ['disk2', 'disk3'] });
    await node.cluster.createTopic('audit', 1, 1);
    await node.cluster.leaderOf('audit', 0);
    if (!isHeard) node.divert(brokerHeartbeatApi, unheard);
    node.machine.disk.faults.breakDirectory('disk2');
    await node.cluster.tryProduce(1, 'audit', 0, ['a']);
    await node.cluster.run(4);
    return node;
  }

  it('halts where no controller hears of it in time', async () => {
    const { cluster } = await withFailure(false);
    expect(cluster.exits).toEqual(['m1: 1 no controller heard of a failed log directory in time']);
  });

  it('marks only the others as it stops, and so continues no epoch', async () => {
    const { machine, epoch, stop, markedEpoch, claimAtStart } = await withFailure(true);
    machine.disk.faults.mendDirectory('disk2');
    await stop();
    expect(['data', 'disk2', 'disk3'].map(markedEpoch)).toEqual([epoch, null, epoch]);
    expect(await claimAtStart()).toBe(-1);
  });
});

describe('a broker that is stopped', () => {
  it('waits for leave as long as it may, however often it is asked, then goes', async () => {
    const settings = { controlledShutdownTimeoutMs: 5000 };
    const { cluster, machine, epoch, divert, markedEpoch } = await soleNode({ settings });
    divert(brokerHeartbeatApi, (request) =>
      request.respond({ errorCode: 0, isCaughtUp: true, isFenced: false, shouldShutDown: false }),
    );
    for (const seconds of [1, 3.9]) {
      machine.stop();
      await cluster.run(seconds);
    }
    expect((await cluster.fetch(1, 'orders', 0, 0)).values).toEqual(['a']);
    await cluster.run(0.6);
    expect(cluster.warnings).toEqual(["m1: broker 1 goes without the controller's leave"]);
    expect([cluster.exits, markedEpoch()]).toEqual([['m1: 0 shut down'], epoch]);
  });

  it('closes the connections of its clients, and does not leave them to be reset', async () => {
    const { cluster, machine } = await soleNode();
    cluster.world.schedule(100_000, 'stop', () => machine.stop());
    expect(await cluster.sendBytes(1, new Uint8Array(1))).toBe('ended');
  });
});
