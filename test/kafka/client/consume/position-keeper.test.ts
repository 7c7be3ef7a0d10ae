import { describe, expect, it } from 'vitest';
import { listOffsetsApi } from '../../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { metadataApi } from '../../../../src/kafka/protocol/apis/03-metadata.ts';
import { offsetForLeaderEpochApi } from '../../../../src/kafka/protocol/apis/23-offset-for-leader-epoch.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { ConsumerLab, fromStart } from './consumer-lab.ts';

const listed = (errorCode: number, offset = -1, leaderEpoch = -1) => ({
  topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode, offset, leaderEpoch }] }],
});

describe('looking up a position', () => {
  it('by a time that no record has reached goes to the end, and waits for that', async () => {
    const { cluster, consumer, resets } = await ConsumerLab.aboutToFetch({
      isolation: 'read_committed',
    });
    cluster.answer(listOffsetsApi, listed(0), listed(0), listed(0, 1, 0));
    consumer.seek('t', 0, { timestamp: 99 });
    await cluster.runFor(300);
    const asked = cluster.seen(listOffsetsApi).map(({ body }) => body);
    expect(asked.map(({ topics }) => topics[0]?.partitions)).toMatchObject(
      [99, -1, -1].map((timestamp) => [{ partitionIndex: 0, currentLeaderEpoch: 0, timestamp }]),
    );
    expect([asked[0]?.isolationLevel, resets]).toEqual([1, []]);
    expect(cluster.pausesMs(listOffsetsApi)).toEqual([0, 100]);
    const consumed = { handedOut: 1, fetched: 1, handedOutEpoch: 0, fetchedEpoch: 0 };
    expect(consumer.consumed('t', 0)).toEqual(consumed);
  });

  it.each([
    ['an error that may pass', listed(errorCode.notLeaderOrFollower)],
    ['an answer that leaves it out', { topics: [] }],
    ['a broken connection', 'hang up' as const],
  ])('is repeated with new metadata after %s', async (_, answer) => {
    const { cluster, consumer, read } = await ConsumerLab.aboutToFetch();
    cluster.answer(listOffsetsApi, answer);
    consumer.seek('t', 0, 'earliest');
    await cluster.runFor(300);
    expect([read, cluster.pausesMs(listOffsetsApi)]).toEqual([['0@0=a'], [100]]);
    expect(cluster.seen(metadataApi).length).toBeGreaterThan(1);
  });

  it('stops the partition where it is refused for good', async () => {
    const { cluster, consumer, errors } = await ConsumerLab.aboutToFetch();
    cluster.answer(listOffsetsApi, listed(errorCode.topicAuthorizationFailed));
    consumer.seek('t', 0, 'earliest');
    await cluster.runFor(300);
    expect([errors, cluster.seen(listOffsetsApi).length]).toEqual([['broker'], 1]);
  });
});

it.each([listOffsetsApi, offsetForLeaderEpochApi])(
  'a leader without $name stops the partition',
  async ({ key }) => {
    const lab = new ConsumerLab();
    lab.cluster.maxVersions.set(key, 0);
    lab.write(0, 'a');
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    lab.cluster.moveLeader('t', 0, 0);
    await lab.cluster.runFor(2000);
    expect(lab.errors).toEqual(['unsupported-version']);
  },
);

describe('a position that is proved at a new leader', () => {
  it.each([
    ['ends before it', { leaderEpoch: 0, endOffset: 0 }, 0, 0],
    ['has no end', { leaderEpoch: 0, endOffset: -1 }, -1, 2],
    ['is unknown', { leaderEpoch: -1, endOffset: 1 }, -1, 2],
  ])('moves where its epoch %s', async (_, end, divergentOffset, to) => {
    const lab = await ConsumerLab.aboutToFetch();
    await lab.cluster.runFor(100);
    const partitions = [{ partition: 0, errorCode: 0, ...end }];
    lab.cluster.answer(offsetForLeaderEpochApi, { topics: [{ topic: 't', partitions }] });
    lab.cluster.moveLeader('t', 0, 1);
    lab.write(0, 'b');
    await lab.cluster.runFor(1000);
    const t0 = { topic: 't', partition: 0 };
    expect(lab.truncations).toEqual([{ ...t0, position: 1, positionEpoch: 0, divergentOffset }]);
    expect(lab.resets).toEqual([{ ...t0, reason: 'truncated', from: 1, to }]);
    expect(lab.cluster.seen(offsetForLeaderEpochApi)).toHaveLength(1);
  });
});

describe('a question to a new leader', () => {
  it.each([
    ['an answer that leaves it out', { topics: [{ topic: 't', partitions: [] }] }],
    ['a broken connection', 'hang up' as const],
  ])('is repeated after %s, and nothing is read before', async (_, answer) => {
    const lab = await ConsumerLab.aboutToFetch();
    const { cluster } = lab;
    await cluster.runFor(200);
    cluster.answer(offsetForLeaderEpochApi, answer);
    cluster.moveLeader('t', 0, 1);
    lab.write(0, 'b');
    await cluster.runFor(50);
    expect(lab.read).toEqual(['0@0=a']);
    await cluster.runFor(200);
    expect([lab.read, lab.truncations]).toEqual([['0@0=a', '0@1=b'], []]);
    const partitions = [{ partition: 0, currentLeaderEpoch: 1, leaderEpoch: 0 }];
    const body = { replicaId: -1, topics: [{ topic: 't', partitions }] };
    expect(cluster.seen(offsetForLeaderEpochApi).map(({ body }) => body)).toEqual([body, body]);
  });

  it('is one for all its partitions, each of which takes its own answer', async () => {
    const lab = new ConsumerLab(1, 2);
    lab.cluster.addTopic('u', 1, 'AAAAAAAAAAAAAAAAAAAAAg');
    lab.write(0, 'a', 'b');
    lab.write(1, 'c');
    const places = [0, 1].map((partition) => ({ topic: 't', partition }));
    places.push({ topic: 'u', partition: 0 });
    await lab.open(places.map((place) => ({ ...place, waits: true })));
    await lab.cluster.runFor(300);
    for (const { topic, partition } of places) lab.consumer.seek(topic, partition, 2, 0);
    await lab.cluster.runFor(100);
    expect(lab.truncations).toMatchObject([
      { topic: 't', partition: 1, divergentOffset: 1 },
      { topic: 'u', partition: 0, divergentOffset: -1 },
    ]);
    expect(lab.cluster.seen(offsetForLeaderEpochApi)).toHaveLength(1);
  });

  it('that is behind the position is asked 30 times more before it is believed', async () => {
    const lab = await ConsumerLab.aboutToFetch({}, { retryBackoffMaxMs: 100 });
    lab.consumer.seek('t', 0, 2, 1);
    await lab.cluster.runFor(5000);
    expect(lab.cluster.seen(offsetForLeaderEpochApi)).toHaveLength(31);
    expect([lab.truncations.length, lab.consumer.position('t', 0)]).toEqual([1, 1]);
  });
});

describe('a look-up that is out', () => {
  it('does not undo a seek', async () => {
    const { cluster, consumer, read } = await ConsumerLab.aboutToFetch();
    cluster.answer(listOffsetsApi, 'silence');
    consumer.seek('t', 0, 'earliest');
    await cluster.runFor(20);
    consumer.seek('t', 0, 1);
    cluster.seen(listOffsetsApi)[0]?.respond(listed(0, 0, 0));
    await cluster.runFor(1000);
    expect([read, consumer.position('t', 0)]).toEqual([[], 1]);
  });

  it('is not waited for when another leader is known', async () => {
    const options = { metadataMaxAgeMs: 100 };
    const { cluster, consumer, read } = await ConsumerLab.aboutToFetch({}, options);
    consumer.seek('t', 0, 'earliest');
    // It hangs at node 1, so that metadata still comes from node 0.
    cluster.intercept = ({ api }, node) => api === listOffsetsApi && node === 1;
    cluster.moveLeader('t', 0, 1);
    await cluster.runFor(500);
    cluster.moveLeader('t', 0, 0);
    await cluster.runFor(300);
    expect([read, cluster.nodesAsked(listOffsetsApi).slice(-2)]).toEqual([['0@0=a'], [1, 0]]);
  });
});
