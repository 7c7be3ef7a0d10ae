import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../../src/base/ids.ts';
import type { GroupAdmin } from '../../../../src/kafka/client/admin/group-admin.ts';
import { encodeAssignment } from '../../../../src/kafka/client/group/consumer-protocol.ts';
import { offsetCommitApi } from '../../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { findCoordinatorApi } from '../../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { describeGroupsApi } from '../../../../src/kafka/protocol/apis/15-describe-groups.ts';
import { listGroupsApi } from '../../../../src/kafka/protocol/apis/16-list-groups.ts';
import { deleteGroupsApi } from '../../../../src/kafka/protocol/apis/42-delete-groups.ts';
import { offsetDeleteApi } from '../../../../src/kafka/protocol/apis/47-offset-delete.ts';
import { describeClusterApi } from '../../../../src/kafka/protocol/apis/60-describe-cluster.ts';
import { consumerGroupDescribeApi } from '../../../../src/kafka/protocol/apis/69-consumer-group-describe.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { isRequestOf } from '../../../../src/kafka/rpc/request.ts';
import { FakeCluster } from '../fake-cluster.ts';
import { FakeGroup } from '../group/fake-group.ts';
import { broker } from '../parts-on.ts';
import { groupOutcome as outcome } from './outcome.ts';

/** DeleteGroups is answered with these codes in turn; null breaks the connection instead. */
function deleting(...codes: (number | null)[]): FakeCluster {
  const cluster = new FakeCluster();
  const group = new FakeGroup(cluster);
  cluster.intercept = (request, node) => {
    if (!isRequestOf(request, deleteGroupsApi)) return group.handle(request, node);
    const code = codes.shift() ?? null;
    if (code === null) request.disconnect();
    else request.respond({ results: [{ groupId: 'g', errorCode: code }] });
    return true;
  };
  return cluster;
}

const remove = (admin: GroupAdmin) => admin.deleteGroups(['g']);

describe('deleting a group', () => {
  it('is repeated while its coordinator loads, and fails with what will not pass', async () => {
    const loading = deleting(errorCode.coordinatorLoadInProgress, errorCode.notCoordinator, 0);
    expect(await outcome(loading, remove)).toBe('done');
    expect(loading.seen(findCoordinatorApi)).toHaveLength(3);
    expect(await outcome(deleting(errorCode.nonEmptyGroup), remove)).toBe('failed broker 68');
  });

  it('that is not there is an error, unless a lost answer may have been to this very call', async () => {
    expect(await outcome(deleting(errorCode.groupIdNotFound), remove)).toBe('failed broker 69');
    expect(await outcome(deleting(null, errorCode.groupIdNotFound), remove)).toBe('done');
  });

  it('may have happened when no answer ever came', async () => {
    expect(await outcome(deleting(), remove)).toMatch('unknown timeout');
  });
});

describe('offsets of a group', () => {
  it('are set by nobody in particular, and listed', async () => {
    const cluster = new FakeCluster();
    const group = new FakeGroup(cluster);
    cluster.intercept = (request, node) => {
      if (!isRequestOf(request, offsetCommitApi)) return group.handle(request, node);
      const { memberId, generationIdOrMemberEpoch } = request.body;
      expect([memberId, generationIdOrMemberEpoch]).toEqual(['', -1]);
      group.offsets.set('t:1', 5);
      request.respond({
        topics: [{ name: 't', partitions: [{ partitionIndex: 1, errorCode: 0 }] }],
      });
      return true;
    };
    const partitions = [{ topic: 't', partition: 1 }];
    const found = await outcome(cluster, async (admin) => {
      await admin.alterConsumerGroupOffsets('g', [{ topic: 't', partition: 1, offset: 5 }]);
      return admin.listConsumerGroupOffsets('g', partitions);
    });
    expect(found).toEqual([{ topic: 't', partition: 1, offset: 5, leaderEpoch: -1, metadata: '' }]);
  });
});

function coordinated(nodes = 1): FakeCluster {
  const cluster = new FakeCluster(nodes);
  new FakeGroup(cluster).coordinator = nodes - 1;
  return cluster;
}

describe('a coordinator', () => {
  const unfound = (errorCode: number) => ({
    coordinators: [{ key: 'g', nodeId: -1, host: '', port: -1, errorCode, errorMessage: null }],
  });
  const deleted = (errorCode: number) => ({ results: [{ groupId: 'g', errorCode }] });

  it('is looked for until it is found, or is refused for good', async () => {
    const cluster = coordinated(2);
    cluster.answer(findCoordinatorApi, 'hang up', unfound(errorCode.coordinatorNotAvailable));
    cluster.answer(deleteGroupsApi, deleted(0));
    expect(await outcome(cluster, remove)).toBe('done');
    expect(cluster.nodesAsked(deleteGroupsApi)).toEqual([1]);
    const refusing = coordinated();
    refusing.answer(findCoordinatorApi, unfound(errorCode.groupAuthorizationFailed));
    expect(await outcome(refusing, remove)).toBe('failed broker 30');
  });

  it('that was looked for in vain at first has not deleted a group that it misses', async () => {
    const cluster = deleting(errorCode.groupIdNotFound);
    cluster.answer(findCoordinatorApi, 'hang up');
    expect(await outcome(cluster, remove)).toBe('failed broker 69');
  });

  it('that fails on its way may have deleted the group', async () => {
    expect(await outcome(deleting(errorCode.unknownServerError), remove)).toBe('unknown broker -1');
  });

  it.each([
    ['notCoordinator', 'done'],
    ['coordinatorLoadInProgress', 'failed broker 69'],
    ['requestTimedOut', 'done'],
  ] as const)('that says %s, then misses the group, has %s', async (name, told) => {
    const cluster = deleting(errorCode[name], errorCode.groupIdNotFound);
    expect(await outcome(cluster, remove)).toBe(told);
  });

  it.each([
    [0, 0, 'done'],
    [errorCode.groupIdNotFound, 0, 'failed broker 69'],
    [0, errorCode.groupSubscribedToTopic, 'failed broker 86'],
    [0, errorCode.unknownTopicOrPartition, 'failed broker 3'],
  ])('that deletes offsets with %i, and %i for one, has %s', async (whole, ofOne, told) => {
    const cluster = coordinated();
    const partitions = [0, ofOne].map((errorCode, partitionIndex) => ({
      partitionIndex,
      errorCode,
    }));
    cluster.answer(offsetDeleteApi, { errorCode: whole, topics: [{ name: 't', partitions }] });
    const which = [0, 1].map((partition) => ({ topic: 't', partition }));
    const drop = (admin: GroupAdmin) => admin.deleteConsumerGroupOffsets('g', which);
    expect(await outcome(cluster, drop)).toBe(told);
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0 }, { partitionIndex: 1 }] }];
    expect(cluster.seen(offsetDeleteApi)[0]?.body).toEqual({ groupId: 'g', topics });
  });
});

describe('listing groups', () => {
  const brokers = [0, 1].map((brokerId) => ({ brokerId, ...broker(brokerId) }));
  const all = { errorCode: 0, clusterId: 'c', brokers };
  const kind = { protocolType: 'consumer', groupState: 'Stable', groupType: 'classic' };
  const listed = (errorCode: number, ...ids: string[]) => {
    return { errorCode, groups: ids.map((groupId) => ({ groupId, ...kind })) };
  };

  it('waits for each broker, and gives each group once, by id', async () => {
    const cluster = new FakeCluster(2);
    cluster.answer(describeClusterApi, 'hang up', { ...all, errorCode: 7, brokers: [] }, all);
    const loading = listed(errorCode.coordinatorLoadInProgress, 'x');
    cluster.answer(listGroupsApi, 'hang up', listed(0, 'b', 'c'), loading, listed(0, 'a', 'b'));
    const listing = { protocolType: 'consumer', state: 'Stable', type: 'classic' };
    const found = await outcome(cluster, (admin) => admin.listGroups());
    expect(found).toEqual(['a', 'b', 'c'].map((groupId) => ({ groupId, ...listing })));
    expect(cluster.nodesAsked(listGroupsApi)).toEqual([0, 0, 1, 1]);
  });
});

describe('describing a group', () => {
  const look = (admin: GroupAdmin) => admin.describeGroups(['g']);
  const who = { memberId: 'm', instanceId: 'i', clientId: 'c' };
  const group = { groupId: 'g', groupState: 'Stable' };
  const owning = (...partitions: number[]) => ({
    topicPartitions: [{ topicId: zeroUuid, topicName: 't', partitions }],
  });
  const asNew = (errorCode: number) => {
    const member = { ...who, clientHost: 'h', memberEpoch: 3, subscribedTopicNames: [] };
    const members = [{ ...member, assignment: owning(0), targetAssignment: owning(1) }];
    const epochs = { groupEpoch: 5, assignmentEpoch: 4 };
    return { groups: [{ ...group, ...epochs, errorCode, assignorName: 'range', members }] };
  };
  const asClassic = (errorCode: number, memberAssignment: Uint8Array = Uint8Array.of(1)) => {
    const member = { ...who, groupInstanceId: 'i', clientHost: 'h', memberAssignment };
    const members = [{ ...member, memberMetadata: new Uint8Array() }];
    const protocol = { protocolType: 'consumer', protocolData: 'range' };
    return { groups: [{ ...group, ...protocol, errorCode, members }] };
  };
  const described = (protocol: string, epoch: number, member: object) => {
    const members = [{ ...who, host: 'h', ...member }];
    return [{ groupId: 'g', protocol, state: 'Stable', assignor: 'range', epoch, members }];
  };
  const [t0, t1] = [0, 1].map((partition) => [{ topic: 't', partition }]);
  const ofNew = described('consumer', 5, { assignment: t0, target: t1, epoch: 3 });
  const unreadable = described('classic', -1, { assignment: [], target: [], epoch: -1 });
  const gone = errorCode.groupIdNotFound;

  it.each([
    ['of the new protocol', [0], [], ofNew],
    ['that is classic, with an assignment that nobody can read', [gone], [0], unreadable],
    ['that changes its protocol meanwhile', [gone, 0], [gone], ofNew],
    ['that nobody knows', [gone, gone], [gone], 'failed broker 69'],
    ['that is refused at the first question', [30], [], 'failed broker 30'],
    ['that is refused at the second', [gone], [30], 'failed broker 30'],
  ])('%s', async (_, ofNew, ofClassic, expected) => {
    const cluster = coordinated();
    cluster.answer(consumerGroupDescribeApi, ...ofNew.map(asNew));
    cluster.answer(describeGroupsApi, ...ofClassic.map((code) => asClassic(code)));
    expect(await outcome(cluster, look)).toEqual(expected);
    const asked = cluster.seen(consumerGroupDescribeApi).map(({ body }) => body.groupIds);
    expect(asked).toEqual(ofNew.map(() => ['g']));
  });

  it('at a broker that knows only classic ones', async () => {
    const cluster = coordinated();
    cluster.maxVersions.set(consumerGroupDescribeApi.key, -1);
    const partitions = [{ topic: 't', partitions: [1] }];
    cluster.answer(
      describeGroupsApi,
      asClassic(0, encodeAssignment({ partitions, userData: null })),
    );
    const member = { assignment: t1, target: t1, epoch: -1 };
    expect(await outcome(cluster, look)).toEqual(described('classic', -1, member));
    expect(cluster.seen(describeGroupsApi)[0]?.body.groups).toEqual(['g']);
  });
});
