import { describe, expect, it } from 'vitest';
import { listOffsetsApi } from '../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { deleteRecordsApi } from '../../../src/kafka/protocol/apis/21-delete-records.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { TestCluster } from './cluster.ts';

async function withRecords(configs: Record<string, string> = {}, replicas = 3) {
  const cluster = new TestCluster();
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', 1, replicas, configs);
  const leader = await cluster.leaderOf('orders', 0);
  await cluster.produce(leader, 'orders', 0, ['a', 'b', 'c', 'd']);
  const remove = async (offset: number, topic = 'orders') => {
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }];
    const answer = await cluster.call(leader, deleteRecordsApi, 2, { topics, timeoutMs: 20_000 });
    return answer.topics[0]?.partitions[0];
  };
  return { cluster, leader, remove };
}

describe('DeleteRecords', () => {
  it('moves the start of every living replica, and is answered when they have it', async () => {
    const { cluster, leader, remove } = await withRecords();
    expect(await remove(2)).toEqual({ partitionIndex: 0, errorCode: 0, lowWatermark: 2 });
    expect(await cluster.fetch(leader, 'orders', 0, 1)).toMatchObject({
      errorCode: errorCode.offsetOutOfRange,
    });
    const partitions = [{ partitionIndex: 0, timestamp: -2 }];
    const earliest = await cluster.call(leader, listOffsetsApi, 7, {
      replicaId: -1,
      topics: [{ name: 'orders', partitions }],
    });
    expect(earliest.topics[0]?.partitions[0]).toMatchObject({ offset: 2 });
  });

  it('waits for the only other replica until that counts as gone, and no longer', async () => {
    const { cluster, leader, remove } = await withRecords({}, 2);
    const { topics } = await cluster.metadata(leader);
    const replicas = topics[0]?.partitions[0]?.replicaNodes ?? [];
    cluster.machine(replicas.find((id) => id !== leader) ?? -1).crash();
    expect(await remove(2)).toEqual({ partitionIndex: 0, errorCode: 0, lowWatermark: 2 });
  });

  it('takes −1 for all that is committed, and nothing above that', async () => {
    const { remove } = await withRecords();
    expect(await remove(5)).toMatchObject({
      errorCode: errorCode.offsetOutOfRange,
      lowWatermark: -1,
    });
    expect(await remove(-1)).toMatchObject({ errorCode: 0, lowWatermark: 4 });
    expect(await remove(1)).toMatchObject({ errorCode: 0, lowWatermark: 4 });
  });

  it('is refused where compaction decides what goes, and for topics of the cluster', async () => {
    const { remove } = await withRecords({ 'cleanup.policy': 'compact' });
    expect(await remove(0)).toMatchObject({ errorCode: errorCode.policyViolation });
    expect(await remove(0, '__consumer_offsets')).toMatchObject({
      errorCode: errorCode.invalidTopicException,
    });
    expect(await remove(0, 'nothing')).toMatchObject({
      errorCode: errorCode.unknownTopicOrPartition,
    });
  });
});
