/** Membership, assignment and administration of share groups. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { assignShares } from '../../../src/kafka/group/share/assignor.ts';
import { offsetCommitApi } from '../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { listGroupsApi } from '../../../src/kafka/protocol/apis/16-list-groups.ts';
import { txnOffsetCommitApi } from '../../../src/kafka/protocol/apis/28-txn-offset-commit.ts';
import { deleteGroupsApi } from '../../../src/kafka/protocol/apis/42-delete-groups.ts';
import { consumerGroupHeartbeatApi } from '../../../src/kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { shareGroupDescribeApi } from '../../../src/kafka/protocol/apis/77-share-group-describe.ts';
import { alterShareGroupOffsetsApi } from '../../../src/kafka/protocol/apis/91-alter-share-group-offsets.ts';
import { deleteShareGroupOffsetsApi } from '../../../src/kafka/protocol/apis/92-delete-share-group-offsets.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { groupId, shareCluster } from './cluster.ts';

const assigned = ({ assignment }) =>
  assignment.topicPartitions.flatMap(({ partitions }) => partitions);
const resetTo = (startOffset) => ({
  topics: [{ topicName: 'orders', partitions: [{ partitionIndex: 0, startOffset }] }],
});

it('assigns initialized partitions, keeps members across a restart, and expires them', async () => {
  const { beat, firstBeat, restart, cluster } = await shareCluster();
  expect(assigned(firstBeat)).toEqual([]);
  expect(assigned(await beat('a', 2))).toEqual([0, 1]);
  expect(assigned(await beat('b'))).toEqual([1]);
  await restart();
  await cluster.run(20);
  expect(assigned(await beat('a', 3))).toEqual([0]);
  expect((await beat('a', 2)).errorCode).toBe(errorCode.fencedMemberEpoch);
  await cluster.run(30);
  expect(assigned(await beat('a', 4))).toEqual([0, 1]);
  expect((await beat('b', 4)).errorCode).toBe(errorCode.unknownMemberId);
});

it('resets an empty group, although a stale session keeps the partition loaded', async () => {
  const { beat, ask, open, produce } = await shareCluster();
  await produce(3);
  const a = await open('a');
  await a.fetch();
  await a.ack([0, 2, 'accept']);
  expect((await ask(alterShareGroupOffsetsApi, resetTo(1))).errorCode).toBe(
    errorCode.nonEmptyGroup,
  );
  await beat('a', -1);
  expect((await ask(alterShareGroupOffsetsApi, resetTo(1))).errorCode).toBe(0);
  const b = await open('b');
  expect([await b.fetch(), await b.fetch()]).toEqual(['NOT_LEADER_OR_FOLLOWER', '1-2#1']);
});

it.each([
  [deleteShareGroupOffsetsApi, 1],
  [deleteGroupsApi, 0],
])('starts again after a deletion (%#)', async (api, groupsLeft) => {
  const { beat, ask, open, produce, offsets, restart, cluster } = await shareCluster();
  await produce(3);
  await beat('a', -1);
  await ask(alterShareGroupOffsetsApi, resetTo(2));
  expect(await offsets()).toMatchObject({ startOffset: 2, lag: 1 });
  await ask(api, { groupsNames: [groupId], topics: [{ topicName: 'orders' }] });
  await restart();
  expect(await offsets()).toBeUndefined();
  expect((await ask(listGroupsApi, { typesFilter: ['share'] })).groups).toHaveLength(groupsLeft);
  await beat('a');
  await cluster.run(1);
  expect(await (await open('a')).fetch()).toBe('0-2#1');
});

it('refuses a consumer, and a member beyond the maximum size', async () => {
  const { beat, ask } = await shareCluster({ settings: { groupShareMaxSize: 1 } });
  const join = {
    memberId: 'c',
    memberEpoch: 0,
    rebalanceTimeoutMs: 1,
    subscribedTopicNames: ['orders'],
    topicPartitions: [],
  };
  expect((await ask(consumerGroupHeartbeatApi, join)).errorCode).toBe(errorCode.groupIdNotFound);
  expect((await beat('b')).errorCode).toBe(errorCode.groupMaxSizeReached);
});

it('gives every partition and member a balanced share, which a repetition keeps', async () => {
  const size = fc.integer({ min: 1, max: 12 });
  const holds = fc.property(fc.array(fc.tuple(size, size)), (steps) => {
    let previous = [];
    for (const [members, count] of steps) {
      const topics = [{ topicId: 'id', topicName: 't', partitions: [...Array(count).keys()] }];
      const next = () =>
        assignShares(
          Array.from({ length: members }, (_, at) => ({
            topics: ['t'],
            previous: previous[at] ?? [],
          })),
          topics,
        );
      previous = next();
      const shares = previous.map(([topic]) => topic.partitions);
      const sizes = shares.map(({ length }) => length);
      expect(new Set(shares.flat()).size).toBe(count);
      expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThan(2);
      expect(next()).toEqual(previous);
    }
  });
  await fc.assert(holds, { seed: 1 });
});

it('refuses offset commits, also in a transaction', async () => {
  const { ask, cluster, topicId } = await shareCluster();
  const topics = [
    { topicId, partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }] },
  ];
  const body = { ...(await cluster.init('t')), topics };
  for (const api of [offsetCommitApi, txnOffsetCommitApi])
    expect((await ask(api, body)).topics[0].partitions[0].errorCode).toBe(
      errorCode.groupIdNotFound,
    );
});

it('does not describe a member whose join is not committed', async () => {
  const { ask, beat, cluster, leader } = await shareCluster({ brokers: [1, 2, 3] });
  cluster.machine(((await leader('__consumer_offsets')) % 3) + 1).crash();
  const members = async () =>
    (await ask(shareGroupDescribeApi, { groupIds: [groupId], includeAuthorizedOperations: false }))
      .groups[0].members;
  expect((await beat('b')).errorCode).toBe(errorCode.coordinatorNotAvailable);
  expect(await members()).toHaveLength(1);
  await cluster.run(20);
  expect(await members()).toHaveLength(2);
});
