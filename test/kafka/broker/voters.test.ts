import { describe, expect, it } from 'vitest';
import { type NodeId, zeroUuid } from '../../../src/base/ids.ts';
import { KafkaClient } from '../../../src/kafka/client/client.ts';
import type { NodeConfig } from '../../../src/kafka/config.ts';
import { describeConfigsApi } from '../../../src/kafka/protocol/apis/32-describe-configs.ts';
import { describeQuorumApi } from '../../../src/kafka/protocol/apis/55-describe-quorum.ts';
import { updateFeaturesApi } from '../../../src/kafka/protocol/apis/57-update-features.ts';
import { describeClusterApi } from '../../../src/kafka/protocol/apis/60-describe-cluster.ts';
import { listConfigResourcesApi } from '../../../src/kafka/protocol/apis/74-list-config-resources.ts';
import { addRaftVoterApi } from '../../../src/kafka/protocol/apis/80-add-raft-voter.ts';
import { removeRaftVoterApi } from '../../../src/kafka/protocol/apis/81-remove-raft-voter.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { TestCluster } from './cluster.ts';

/** Node 1 is a broker. Of the controllers 11 and 12, only 11 is configured as a voter. */
class WithSpare extends TestCluster {
  override config(id: NodeId): NodeConfig {
    const config = super.config(id);
    return { ...config, voters: config.voters.slice(0, 1) };
  }

  async quorum() {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    return (await this.call(1, describeQuorumApi, 2, { topics })).topics[0]!.partitions[0]!;
  }

  async keyOf(voterId: NodeId) {
    const { currentVoters, observers } = await this.quorum();
    const replica = [...currentVoters, ...observers].find(({ replicaId }) => replicaId === voterId);
    return { clusterId: null, voterId, voterDirectoryId: replica!.replicaDirectoryId };
  }

  async add(id: NodeId, look: object = {}): Promise<number> {
    const listeners = [{ name: 'CONTROLLER', host: `m${id}`, port: 9093 }];
    const body = { ...(await this.keyOf(id)), timeoutMs: 5_000, listeners, ...look };
    return (await this.call(1, addRaftVoterApi, 1, body)).errorCode;
  }

  async remove(id: NodeId): Promise<number> {
    return (await this.call(1, removeRaftVoterApi, 0, await this.keyOf(id))).errorCode;
  }
}

async function started(settings = {}): Promise<WithSpare> {
  const cluster = new WithSpare({ brokers: [1], controllers: [11, 12], settings });
  await cluster.allBrokersLive();
  await cluster.run(1);
  return cluster;
}

const snapshots = { metadataLogMaxRecordBytesBetweenSnapshots: 1, metadataMaxRetentionBytes: 1 };

describe('voter changes through a broker', () => {
  it.each([
    ['the log', {}],
    ['a snapshot', snapshots],
  ])('move the quorum to a node that no configuration names, kept in %s', async (_, settings) => {
    const cluster = await started(settings);
    expect([await cluster.add(12), await cluster.remove(11)]).toEqual([0, 0]);
    expect((await cluster.createTopic('orders', 1, 1)).errorCode).toBe(0);
    expect(await cluster.quorum()).toMatchObject({
      leaderId: 12,
      currentVoters: [{ replicaId: 12 }],
    });
    // With an empty disk the broker knows only the former voter, which redirects it.
    for (const id of [1, 12]) cluster.machine(id).powerLoss();
    cluster.machine(1).disk.tree.remove('data', 0);
    for (const id of [1, 12]) cluster.start(id);
    await cluster.allBrokersLive();
    // From now on its own log names the voter.
    for (const id of [1, 11]) cluster.machine(id).crash();
    cluster.start(1);
    await cluster.run(15);
    expect((await cluster.createTopic('audit', 1, 1)).errorCode).toBe(0);
    expect(cluster.exits).toEqual([]);
  });

  it('are validated, and a new voter must be a controller at its endpoint', async () => {
    const cluster = await started();
    const at = (name: string, host: string) => ({ listeners: [{ name, host, port: 9093 }] });
    expect(await cluster.add(12, { clusterId: 'other' })).toBe(errorCode.inconsistentClusterId);
    expect(await cluster.add(12, { voterDirectoryId: zeroUuid })).toBe(errorCode.invalidRequest);
    expect(await cluster.add(12, at('OTHER', 'm12'))).toBe(errorCode.invalidRequest);
    expect(await cluster.add(12, at('CONTROLLER', 'm11'))).toBe(errorCode.requestTimedOut);
    expect(await cluster.add(1)).toBe(errorCode.requestTimedOut);
    expect(await cluster.add(11)).toBe(errorCode.duplicateVoter);
    expect(await cluster.remove(12)).toBe(errorCode.voterNotFound);
    expect((await cluster.quorum()).currentVoters).toHaveLength(1);
  });

  it('need no upgrade of kraft.version, which cannot be lowered', async () => {
    const cluster = await started();
    const set = async (maxVersionLevel: number, upgradeType: number) => {
      const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel, upgradeType }];
      return (await cluster.call(1, updateFeaturesApi, 2, { featureUpdates })).errorCode;
    };
    expect([await set(1, 1), await set(0, 3)]).toEqual([0, errorCode.invalidUpdateVersion]);
  });
});

describe('the controller listener', () => {
  it('describes the voters and their leader, and no brokers', async () => {
    const cluster = await started();
    await cluster.add(12);
    const ask = (version: number, endpointType: number) =>
      cluster.callController(12, describeClusterApi, version, {
        includeClusterAuthorizedOperations: false,
        endpointType,
      });
    expect(await ask(2, 2)).toMatchObject({
      endpointType: 2,
      controllerId: 11,
      brokers: [11, 12].map((id) => ({ brokerId: id, host: `m${id}`, port: 9093 })),
    });
    expect((await ask(1, 1)).errorCode).toBe(errorCode.mismatchedEndpointType);
    expect((await ask(0, 1)).errorCode).toBe(errorCode.invalidRequest);
  });

  it('lists and describes settings as a broker does', async () => {
    const cluster = await started();
    await cluster.createTopic('orders', 1, 1, { 'retention.ms': '5' });
    const all = await cluster.call(1, listConfigResourcesApi, 1, { resourceTypes: [] });
    expect(all.configResources.map((one) => `${one.resourceType} ${one.resourceName}`)).toEqual([
      '8 1',
      '4 1',
      '2 orders',
    ]);
    const list = (resourceTypes: number[]) =>
      cluster.callController(11, listConfigResourcesApi, 1, { resourceTypes });
    expect((await list([2])).configResources).toEqual(all.configResources.slice(2));
    expect((await list([2, 3])).errorCode).toBe(errorCode.unsupportedVersion);
    const resources = [
      { resourceType: 2, resourceName: 'orders', configurationKeys: ['retention.ms'] },
    ];
    const { results } = await cluster.callController(11, describeConfigsApi, 4, { resources });
    expect(results[0]!.configs).toMatchObject([{ value: '5' }]);
  });
});

it('the admin client describes the quorum, changes it and lists resources', async () => {
  const cluster = await started();
  await cluster.createTopic('orders', 1, 1);
  const results: unknown[] = [];
  cluster.world.addMachine('admin').start((host) => {
    const bootstrap = [{ host: 'm1', port: 9092 }];
    const admin = new KafkaClient({ host, clientId: 'admin', bootstrap }).admin();
    const run = async (): Promise<void> => {
      const { voters, observers } = await admin.describeQuorum();
      const spare = observers.find(({ nodeId }) => nodeId === 12)!;
      await admin.addVoter({ ...spare, host: 'm12', port: 9093 });
      await admin.removeVoter(voters[0]!);
      results.push(await admin.removeVoter(voters[0]!).catch(({ code }) => code));
      results.push((await admin.describeQuorum()).voters.map(({ nodeId }) => nodeId));
      results.push(await admin.listConfigResources('topic'));
    };
    void run();
    return { stop() {} };
  });
  await cluster.until('three results', () => results.length === 3);
  expect(results).toEqual([errorCode.voterNotFound, [12], ['orders']]);
});
