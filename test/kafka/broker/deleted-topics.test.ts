import { describe, expect, it } from 'vitest';
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { deleteTopicsApi } from '../../../src/kafka/protocol/apis/20-delete-topics.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { Peer } from '../security/secured.ts';
import { TestCluster } from './cluster.ts';

async function started() {
  const cluster = new TestCluster({ brokers: [1] });
  await cluster.allBrokersLive();
  const create = async (partitions: number) => {
    const { topicId } = await cluster.createTopic('t', partitions, 1);
    await cluster.leaderOf('t', 0);
    return topicId;
  };
  const partitions = [0, 1].map((partition) => ({
    partition,
    fetchOffset: 0,
    partitionMaxBytes: 9,
  }));
  const topics = [{ topicId: await create(2), partitions }];
  const remove = async () => {
    await cluster.call(1, deleteTopicsApi, 5, { topicNames: ['t'], timeoutMs: 5_000 });
    await cluster.run(1);
  };
  const fetch = (more: object) =>
    cluster.call(1, fetchApi, 13, { maxWaitMs: 0, minBytes: 0, topics: [], ...more });
  return { cluster, topics, create, remove, fetch };
}

const codes = ({ responses }) => responses[0].partitions.map((one) => one.errorCode);
const { unknownTopicOrPartition: gone, unknownTopicId, inconsistentTopicId } = errorCode;

describe('a fetch by the id of a deleted topic', () => {
  it('is told what became of the name, if its session knew the topic', async () => {
    const { topics, create, remove, fetch } = await started();
    const { sessionId } = await fetch({ sessionEpoch: 0, topics });
    await remove();
    expect(codes(await fetch({ sessionId, sessionEpoch: 1 }))).toEqual([gone, gone]);
    await create(1);
    const again = await fetch({ sessionId, sessionEpoch: 2, topics });
    expect(codes(again)).toEqual([inconsistentTopicId, gone]);
    const forgottenTopicsData = [{ topicId: topics[0].topicId, partitions: [1] }];
    const rest = await fetch({ sessionId, sessionEpoch: 3, forgottenTopicsData });
    expect(codes(rest)).toEqual([inconsistentTopicId]);
  });

  it.each([-1, 0])('has an unknown id if it comes later, with session epoch %i', async (epoch) => {
    const { topics, remove, fetch } = await started();
    await remove();
    const response = await fetch({ sessionEpoch: epoch, topics });
    expect(codes(response)).toEqual([unknownTopicId, unknownTopicId]);
  });

  it('has an unknown partition if it was waiting', async () => {
    const { cluster, topics, remove } = await started();
    const responses = [];
    const body = { maxWaitMs: 20_000, minBytes: 1, topics };
    new Peer(cluster).channel.send(fetchApi, 13, body, 50_000_000, (one) => responses.push(one));
    await cluster.run(1);
    await remove();
    expect(responses.map(codes)).toEqual([[gone, gone]]);
  });
});
