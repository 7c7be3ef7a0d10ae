import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { shareStateTopic } from '../../../src/kafka/metadata/internal-topics.ts';
import { listOffsetsApi } from '../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { findCoordinatorApi } from '../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { initializeShareGroupStateApi } from '../../../src/kafka/protocol/apis/83-initialize-share-group-state.ts';
import { readShareGroupStateApi } from '../../../src/kafka/protocol/apis/84-read-share-group-state.ts';
import { writeShareGroupStateApi } from '../../../src/kafka/protocol/apis/85-write-share-group-state.ts';
import { mergeBatches } from '../../../src/kafka/share/state/batches.ts';
import { shareCluster } from './cluster.ts';

it.each([0, 2, 500])(
  'keeps acknowledgements across fail-overs, with %i updates per snapshot',
  async (updates) => {
    const { open, produce, restart, leader } = await shareCluster({
      brokers: [1, 2, 3],
      settings: { shareCoordinatorSnapshotUpdateRecordsPerSnapshot: updates },
    });
    await produce(5);
    const a = await open('a');
    await a.fetch();
    for (const batch of [
      [0, 0, 'accept'],
      [2, 2, 'release'],
      [3, 3, 'accept'],
    ])
      await a.ack(batch);
    await restart(await leader());
    await restart(await leader(shareStateTopic));
    expect(await (await open('b')).fetch()).toBe('1-1#1 2-2#2 4-4#1');
  },
);

it('keeps the latest offset that a first leader chose', async () => {
  const { open, produce, restart } = await shareCluster({
    configs: { 'share.auto.offset.reset': 'latest' },
  });
  await produce(2);
  expect(await (await open('a')).fetch()).toBe('');
  await produce(1);
  await restart();
  expect(await (await open('a')).fetch()).toBe('2-2#1');
});

it('prunes the state topic to one snapshot per existing share-partition', async () => {
  const { cluster, open, produce, restart, ask } = await shareCluster({
    settings: { shareCoordinatorStateTopicPruneIntervalMs: 1000 },
  });
  const offset = async (timestamp) => {
    const topics = [{ name: shareStateTopic, partitions: [{ partitionIndex: 0, timestamp }] }];
    return (await ask(listOffsetsApi, { replicaId: -1, topics })).topics[0].partitions[0].offset;
  };
  await produce(20);
  const a = await open('a');
  await a.fetch();
  for (let at = 1; at < 20; at++) await a.ack([at, at, 'accept']);
  await cluster.run(2);
  expect((await offset(-1)) - (await offset(-2))).toBe(2);
  await restart();
  expect(await (await open('a')).fetch()).toBe('0-0#1');
  await cluster.deleteTopics(['orders']);
  await cluster.run(3);
  expect(await offset(-2)).toBe(await offset(-1));
});

it('confirms no acknowledgement while the coordinator is unavailable, and stores it later', async () => {
  let isDown = false;
  const intercept = (request, handle) =>
    isDown && request.api === writeShareGroupStateApi ? request.disconnect() : handle(request);
  const { open, produce, offsets } = await shareCluster({ intercept });
  await produce(2);
  const a = await open('a');
  await a.fetch();
  isDown = true;
  expect(await a.ack([0, 1, 'accept', 'release'])).toBe('COORDINATOR_NOT_AVAILABLE');
  expect(await a.fetch()).toBe('');
  isDown = false;
  expect(await a.fetch({ maxWaitMs: 2000 })).toBe('1-1#2');
  expect(await offsets()).toMatchObject({ lag: 1 });
});

it('fences a leader after a later one has read, and ignores a repeated initialization', async () => {
  const { open, produce, ask, topicId, offsets } = await shareCluster();
  await produce(1);
  const a = await open('a');
  await a.fetch();
  const topics = [
    { topicId, partitions: [{ partition: 0, leaderEpoch: 9, stateEpoch: 2, startOffset: -1 }] },
  ];
  await ask(readShareGroupStateApi, { topics });
  await ask(initializeShareGroupStateApi, { topics });
  expect(await a.ack([0, 0, 'accept'])).toBe('NOT_LEADER_OR_FOLLOWER');
  expect(await offsets()).toMatchObject({ startOffset: 0, lag: 1 });
});

it('merges batches to the highest delivery count and state of each offset', async () => {
  const batch = fc
    .tuple(fc.nat(20), fc.nat(8), fc.constantFrom(0, 2, 4), fc.nat(3))
    .map(([first, more, state, count]) => ({
      firstOffset: first,
      lastOffset: first + more,
      deliveryState: state,
      deliveryCount: count,
    }));
  const ranks = (list, at) =>
    list
      .filter((one) => one.firstOffset <= at && at <= one.lastOffset)
      .map((one) => one.deliveryCount * 10 + one.deliveryState)
      .sort((a, b) => b - a);
  const holds = fc.property(
    fc.array(batch),
    fc.array(batch),
    fc.nat(10),
    (first, second, start) => {
      const merged = mergeBatches(mergeBatches([], first, 0), second, start);
      for (let at = 0; at < 30; at++)
        expect(ranks(merged, at)).toEqual(
          at < start ? [] : ranks([...first, ...second], at).slice(0, 1),
        );
    },
  );
  await fc.assert(holds, { seed: 1 });
});

it('finds the coordinator of a share-partition', async () => {
  const { ask, topicId, leader } = await shareCluster({ brokers: [1, 2, 3] });
  const { coordinators } = await ask(findCoordinatorApi, {
    keyType: 2,
    coordinatorKeys: [`queue:${topicId}:0`],
  });
  expect(coordinators).toMatchObject([{ errorCode: 0, nodeId: await leader(shareStateTopic) }]);
});
