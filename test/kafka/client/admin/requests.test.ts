import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../../src/base/ids.ts';
import type { Admin } from '../../../../src/kafka/client/admin/admin.ts';
import { listOffsetsApi } from '../../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { metadataApi } from '../../../../src/kafka/protocol/apis/03-metadata.ts';
import { deleteTopicsApi } from '../../../../src/kafka/protocol/apis/20-delete-topics.ts';
import { deleteRecordsApi } from '../../../../src/kafka/protocol/apis/21-delete-records.ts';
import { describeConfigsApi } from '../../../../src/kafka/protocol/apis/32-describe-configs.ts';
import { alterReplicaLogDirsApi } from '../../../../src/kafka/protocol/apis/34-alter-replica-log-dirs.ts';
import { describeLogDirsApi } from '../../../../src/kafka/protocol/apis/35-describe-log-dirs.ts';
import { createPartitionsApi } from '../../../../src/kafka/protocol/apis/37-create-partitions.ts';
import { listPartitionReassignmentsApi } from '../../../../src/kafka/protocol/apis/46-list-partition-reassignments.ts';
import { updateFeaturesApi } from '../../../../src/kafka/protocol/apis/57-update-features.ts';
import { describeClusterApi } from '../../../../src/kafka/protocol/apis/60-describe-cluster.ts';
import { describeTopicPartitionsApi } from '../../../../src/kafka/protocol/apis/75-describe-topic-partitions.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import type { Api, ResponseInput } from '../../../../src/kafka/protocol/schema.ts';
import { FakeCluster } from '../fake-cluster.ts';
import { broker } from '../parts-on.ts';
import { outcome } from './outcome.ts';

const id = 'AAAAAAAAAAAAAAAAAAAAAQ';
const from = broker(1);
const someTime = expect.toSatisfy((ms: number) => ms > 59_000 && ms < 60_000);

/** Node 1 leads t-1. The first attempt loses its connection, the next ones get the answers. */
async function exchange<A extends Api>(
  api: A,
  act: (admin: Admin) => Promise<unknown>,
  ...answers: ResponseInput<A>[]
) {
  const cluster = new FakeCluster(2);
  cluster.addTopic('t', 2);
  cluster.answer(api, 'hang up', ...answers);
  const result = await outcome(cluster, act);
  expect(cluster.pausesMs(api)).toEqual([100, 200, 400].slice(0, answers.length));
  return { result, node: cluster.nodesAsked(api).at(-1), body: cluster.seen(api).at(-1)?.body };
}

describe('a change whose first answer was lost', () => {
  it('has deleted a topic that is unknown by then', async () => {
    const responses = [{ name: 't', errorCode: errorCode.unknownTopicOrPartition }];
    const remove = (admin: Admin) => admin.deleteTopics(['t']);
    const { result, body } = await exchange(deleteTopicsApi, remove, { responses });
    expect(result).toBe('done');
    expect(body).toMatchObject({ topics: [{ name: 't', topicId: zeroUuid }], timeoutMs: someTime });
  });

  it('has deleted a topic whose id is unknown by then', async () => {
    const responses = [{ name: null, topicId: id, errorCode: errorCode.unknownTopicId }];
    const remove = (admin: Admin) => admin.deleteTopicById(id);
    const { result, body } = await exchange(deleteTopicsApi, remove, { responses });
    expect([result, body?.topics]).toEqual(['done', [{ name: null, topicId: id }]]);
  });

  it('may have been made, though it is refused then', async () => {
    const results = [{ name: 't', errorCode: errorCode.invalidRequest }];
    const grow = (admin: Admin) => admin.createPartitions('t', 4);
    const { result } = await exchange(createPartitionsApi, grow, { results });
    expect(result).toBe('unknown broker 42');
  });

  it('has made partitions that are there by then', async () => {
    const results = [{ name: 't', errorCode: errorCode.invalidPartitions }];
    const grow = (admin: Admin) => admin.createPartitions('t', 4);
    const { result, body } = await exchange(createPartitionsApi, grow, { results });
    const topics = [{ name: 't', count: 4, assignments: null }];
    expect([result, body]).toEqual(['done', { topics, timeoutMs: someTime, validateOnly: false }]);
  });

  it.each([
    [undefined, 1],
    ['unsafeDowngrade', 3],
  ] as const)('of a feature (%s) is asked for again', async (change, upgradeType) => {
    const update = (admin: Admin) => admin.updateFeature('f', 2, change);
    const { result, body } = await exchange(updateFeaturesApi, update, { errorCode: 0 });
    expect(result).toBe('done');
    expect(body?.featureUpdates).toMatchObject([{ feature: 'f', maxVersionLevel: 2, upgradeType }]);
  });

  it('of a directory is asked for again, of the broker that is named', async () => {
    const place = { topic: 't', partition: 1, directory: 'd' };
    const results = [{ topicName: 't', partitions: [{ partitionIndex: 1, errorCode: 0 }] }];
    const move = (admin: Admin) => admin.moveReplica(place, { from });
    expect(await exchange(alterReplicaLogDirsApi, move, { results })).toEqual({
      result: 'done',
      node: 1,
      body: { dirs: [{ path: 'd', topics: [{ name: 't', partitions: [1] }] }] },
    });
  });

  it.each([7, null])('deletes records below %s at their leader', async (below) => {
    const answer = (errorCode: number, lowWatermark: number) => ({
      topics: [{ name: 't', partitions: [{ partitionIndex: 1, errorCode, lowWatermark }] }],
    });
    const remove = (admin: Admin) => admin.deleteRecords({ topic: 't', partition: 1, below });
    const answers = [answer(errorCode.requestTimedOut, -1), answer(0, 6)];
    const topics = [{ name: 't', partitions: [{ partitionIndex: 1, offset: below ?? -1 }] }];
    const found = await exchange(deleteRecordsApi, remove, ...answers);
    expect(found).toEqual({ result: 6, node: 1, body: { topics, timeoutMs: 5000 } });
  });
});

describe('a question that is repeated until it is answered', () => {
  const partition = (partitionIndex: number) => {
    const replicas = { replicaNodes: [1, 0], isrNodes: [1], offlineReplicas: [] };
    return { errorCode: 0, partitionIndex, leaderId: 1, leaderEpoch: 4, ...replicas };
  };
  const partitions = [partition(1), partition(0)];
  const topic = { errorCode: 0, name: 't', topicId: id, isInternal: true, partitions };
  const info = { leader: 1, leaderEpoch: 4, replicas: [1, 0], isr: [1] };
  const infos = [0, 1].map((index) => ({ index, ...info }));
  const described = [{ name: 't', id, isInternal: true, partitions: infos }];
  const metadata = (errorCode: number) => ({ brokers: [], topics: [{ ...topic, errorCode }] });

  it('describes topics with their partitions in order, and makes none', async () => {
    const answers = [metadata(errorCode.leaderNotAvailable), metadata(0)];
    const found = await exchange(
      metadataApi,
      (admin) => admin.describeTopics(['t'], { from }),
      ...answers,
    );
    expect(found.node).toBe(1);
    expect(found.result).toEqual(described);
    expect(found.body).toMatchObject({ topics: [{ name: 't' }], allowAutoTopicCreation: false });
  });

  it('lists all topics', async () => {
    const found = await exchange(metadataApi, (admin) => admin.listTopics({ from }), metadata(0));
    expect(found).toMatchObject({ result: described, node: 1, body: { topics: null } });
  });

  it('counts the partitions of the topics that there are, unless they fill pages', async () => {
    const topics = [topic, { ...topic, name: 'u', errorCode: errorCode.unknownTopicOrPartition }];
    const count = (admin: Admin) => admin.countPartitions(['t', 'u'], { from });
    expect(await exchange(describeTopicPartitionsApi, count, { topics })).toMatchObject({
      result: [{ name: 't', id, partitions: 2 }],
      node: 1,
      body: { topics: [{ name: 't' }, { name: 'u' }] },
    });
    const nextCursor = { topicName: 't', partitionIndex: 2 };
    const paged = await exchange(describeTopicPartitionsApi, count, { topics, nextCursor });
    expect(paged.result).toBe('failed invalid-argument 0');
  });

  it('describes the cluster', async () => {
    const names = { clusterId: 'c', controllerId: 1 };
    const good = { ...names, errorCode: 0, brokers: [{ brokerId: 1, ...from, rack: 'r' }] };
    const answers = [{ ...good, errorCode: errorCode.notController }, good];
    const ask = (admin: Admin) => admin.describeCluster({ from });
    const { result, node } = await exchange(describeClusterApi, ask, ...answers);
    expect([result, node]).toEqual([{ ...names, brokers: [{ nodeId: 1, ...from, rack: 'r' }] }, 1]);
  });

  it('describes log directories', async () => {
    const size = { partitionIndex: 2, partitionSize: 30, offsetLag: 0, isFutureKey: true };
    const results = [
      { errorCode: 0, logDir: 'a', topics: [{ name: 't', partitions: [size] }] },
      { errorCode: errorCode.kafkaStorageError, logDir: 'b', topics: [] },
    ];
    const ask = (admin: Admin) => admin.describeLogDirectories({ from });
    const replicas = [{ topic: 't', partition: 2, sizeBytes: 30, isMoving: true }];
    const result = [
      { path: 'a', isOnline: true, replicas },
      { path: 'b', isOnline: false, replicas: [] },
    ];
    const found = await exchange(describeLogDirsApi, ask, { results });
    expect(found).toEqual({ result, node: 1, body: { topics: null } });
    const refused = await exchange(describeLogDirsApi, ask, { errorCode: 31, results: [] });
    expect(refused.result).toBe('failed broker 31');
  });

  it.each([
    [{}, 0],
    [{ isolation: 'read_committed' }, 1],
  ] as const)('finds an offset by its time (%o)', async (options, isolationLevel) => {
    const at = { offset: 8, timestamp: 51, leaderEpoch: 2 };
    const answers = [errorCode.offsetNotAvailable, 0].map((errorCode) => ({
      topics: [{ name: 't', partitions: [{ partitionIndex: 1, errorCode, ...at }] }],
    }));
    const queries = [{ topic: 't', partition: 1, at: { timestamp: 50 } }];
    const list = (admin: Admin) => admin.listOffsets(queries, options);
    const partitions = [{ partitionIndex: 1, currentLeaderEpoch: 0, timestamp: 50 }];
    expect(await exchange(listOffsetsApi, list, ...answers)).toMatchObject({
      result: [{ topic: 't', partition: 1, ...at }],
      node: 1,
      body: { replicaId: -1, isolationLevel, topics: [{ name: 't', partitions }] },
    });
  });
});

describe('settings', () => {
  const sources = [1, 2, 3, 4, 5, 8];
  function configured(): FakeCluster {
    const cluster = new FakeCluster(2);
    const brokers = [0, 1].map((brokerId) => ({ brokerId, ...broker(brokerId) }));
    const described = { errorCode: 0, clusterId: 'c', brokers };
    cluster.answer(describeClusterApi, described, described);
    const configs = sources.map((configSource) => {
      return {
        name: `s${configSource}`,
        value: 'v',
        readOnly: true,
        isSensitive: false,
        configSource,
      };
    });
    const result = { errorMessage: null, resourceType: 0, resourceName: '', configs };
    const refused = { results: [{ ...result, errorCode: errorCode.requestTimedOut, configs: [] }] };
    cluster.answer(describeConfigsApi, refused, { results: [{ ...result, errorCode: 0 }] });
    return cluster;
  }

  it.each([
    ['topic', '1', {}, { node: 0, resourceType: 2, own: 1 }],
    ['group', 'g', {}, { node: 0, resourceType: 32, own: 8 }],
    ['broker', '1', {}, { node: 1, resourceType: 4, own: 2 }],
    ['broker', '0', { from }, { node: 1, resourceType: 4, own: 2 }],
    ['broker', '', {}, { node: 0, resourceType: 4, own: 3 }],
  ] as const)('of %s "%s" tell what is its own (%o)', async (type, name, options, expected) => {
    const { node, resourceType, own } = expected;
    const cluster = configured();
    const found = await outcome(cluster, (admin) => admin.describeConfigs({ type, name }, options));
    const entry = { value: 'v', readOnly: true };
    expect(found).toEqual(
      sources.map((at) => ({ ...entry, name: `s${at}`, isDefault: at === 5, isOwn: at === own })),
    );
    expect(cluster.nodesAsked(describeConfigsApi)).toEqual([node, node]);
    expect(cluster.seen(describeConfigsApi)[0]?.body.resources).toEqual([
      { resourceType, resourceName: name, configurationKeys: null },
    ]);
  });

  it('of a broker that is not there are refused', async () => {
    const ask = (admin: Admin) => admin.describeConfigs({ type: 'broker', name: '7' });
    expect(await outcome(configured(), ask)).toBe('failed invalid-argument 0');
  });
});

describe('a question to a leader', () => {
  const t1 = { topic: 't', partition: 1 };
  const brokers = [{ nodeId: 1, ...from }];
  const leaderless = {
    errorCode: 0,
    partitionIndex: 1,
    leaderId: -1,
    replicaNodes: [],
    isrNodes: [],
  };
  const topics = [{ errorCode: 0, name: 't', partitions: [leaderless] }];

  it.each<[string, (admin: Admin) => Promise<unknown>, unknown[]]>([
    ['listOffsets', (admin) => admin.listOffsets([{ ...t1, at: 'latest' }]), [{ offset: 0 }]],
    ['deleteRecords', async (admin) => [await admin.deleteRecords({ ...t1, below: 6 })], [6]],
  ])('by %s waits until metadata names one', async (_, act, expected) => {
    const cluster = new FakeCluster(2);
    cluster.addTopic('t', 2);
    cluster.answer(metadataApi, 'hang up', { brokers, topics: [] }, { brokers, topics });
    const partitions = [{ partitionIndex: 1, errorCode: 0, lowWatermark: 6 }];
    cluster.answer(deleteRecordsApi, { topics: [{ name: 't', partitions }] });
    expect(await outcome(cluster, act)).toMatchObject(expected);
    expect(cluster.pausesMs(metadataApi)).toEqual([100, 200, 400]);
  });

  it('is not repeated for offsets that are found', async () => {
    const cluster = new FakeCluster();
    cluster.addTopic('t', 1);
    cluster.addTopic('u', 1, 'AAAAAAAAAAAAAAAAAAAAAg');
    const partitions = [{ partitionIndex: 0, errorCode: errorCode.offsetNotAvailable }];
    cluster.answer(listOffsetsApi, { topics: [{ name: 't', partitions }] });
    const queries = ['t', 'u'].map((topic) => ({ topic, partition: 0, at: 'latest' as const }));
    await outcome(cluster, (admin) => admin.listOffsets(queries));
    const names = ({ body }: { body: { topics: readonly { name: string | null }[] | null } }) =>
      body.topics?.map(({ name }) => name).join();
    expect(cluster.seen(metadataApi).map(names)).toEqual(['t,u', 't']);
    expect(cluster.seen(listOffsetsApi).map(names)).toEqual(['t', 'u', 't']);
  });
});

it('changes of replicas are asked for again after a lost answer or an error', async () => {
  const answers = [errorCode.notController, 0].map((errorCode) => ({ errorCode, topics: [] }));
  const list = (admin: Admin) => admin.listReassignments({ from });
  const found = await exchange(listPartitionReassignmentsApi, list, ...answers);
  expect(found).toMatchObject({ result: [], node: 1, body: { topics: null } });
});
