import { describe, expect, it } from 'vitest';
import type { ClassicDoor } from '../../../src/kafka/group/consumer-members.ts';
import type { GroupCoordinator } from '../../../src/kafka/group/coordinator.ts';
import { joinGroupApi } from '../../../src/kafka/protocol/apis/11-join-group.ts';
import { heartbeatApi } from '../../../src/kafka/protocol/apis/12-heartbeat.ts';
import { leaveGroupApi } from '../../../src/kafka/protocol/apis/13-leave-group.ts';
import { syncGroupApi } from '../../../src/kafka/protocol/apis/14-sync-group.ts';
import { describeGroupsApi } from '../../../src/kafka/protocol/apis/15-describe-groups.ts';
import { listGroupsApi } from '../../../src/kafka/protocol/apis/16-list-groups.ts';
import { deleteGroupsApi } from '../../../src/kafka/protocol/apis/42-delete-groups.ts';
import { consumerGroupHeartbeatApi } from '../../../src/kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { consumerGroupDescribeApi } from '../../../src/kafka/protocol/apis/69-consumer-group-describe.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { assignmentBytes, subscriptionBytes } from '../group/consumer/classic-process.ts';
import { answerTo, ask, contextWith, standIn } from './ask.ts';
import type { TestCluster } from './cluster.ts';
import { firstBeat, refusingWith, soleBroker } from './coordinators.ts';

const { groupIdNotFound, notCoordinator, unknownMemberId } = errorCode;
const loading = errorCode.coordinatorLoadInProgress;
const elsewhere = refusingWith(notCoordinator);
const untold = -2_147_483_648;
const metadata = subscriptionBytes(['orders'], []);
const assignment = assignmentBytes(['orders-0', 'orders-1']);
const protocol = { protocolType: 'consumer', protocolName: 'range' };
const joining = {
  groupId: 'old',
  memberId: '',
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 20_000,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata }],
};

/** The stable classic group `old` of the one static member `i`. */
async function joinAndSync(cluster: TestCluster) {
  const joined = await cluster.call(1, joinGroupApi, 9, { ...joining, groupInstanceId: 'i' });
  const { memberId, generationId } = joined;
  const member = { groupId: 'old', groupInstanceId: 'i', memberId, generationId };
  const assignments = [{ memberId, assignment }];
  const synced = await cluster.call(1, syncGroupApi, 5, { ...member, ...protocol, assignments });
  return { joined, synced, member, memberId };
}

/** `old`, `new` of the consumer protocol, and `simple`, which has offsets alone. */
async function threeGroups() {
  const { cluster, topicId } = await soleBroker();
  const old = await joinAndSync(cluster);
  const beat = { ...firstBeat, instanceId: 'j', rackId: 'r' };
  const admitted = await cluster.call(1, consumerGroupHeartbeatApi, 1, beat);
  await cluster.commit('simple', 0, 1);
  return { cluster, topicId, admitted, ...old };
}

describe('a member of a classic group', () => {
  it('joins, syncs, lives and leaves', async () => {
    const { cluster } = await soleBroker();
    const { joined, synced, member, memberId } = await joinAndSync(cluster);
    const fine = { throttleTimeMs: 0, errorCode: 0 };
    const members = [{ memberId, groupInstanceId: 'i', metadata }];
    const generation = { generationId: 1, leader: memberId, skipAssignment: false };
    expect(joined).toEqual({ ...fine, ...protocol, ...generation, memberId, members });
    expect(synced).toEqual({ ...fine, ...protocol, assignment });
    expect(await cluster.call(1, heartbeatApi, 4, member)).toEqual(fine);
    const leave = (version: number, id: string) =>
      cluster.call(1, leaveGroupApi, version, {
        groupId: 'old',
        memberId: id,
        members: version < 3 ? [] : [{ memberId: '', groupInstanceId: 'i' }, { memberId: 'x' }],
      });
    expect((await leave(2, 'x')).errorCode).toBe(unknownMemberId);
    expect(await leave(3, '')).toMatchObject({
      errorCode: 0,
      members: [
        { groupInstanceId: 'i', errorCode: 0 },
        { memberId: 'x', groupInstanceId: null, errorCode: unknownMemberId },
      ],
    });
  });

  it('leaves by its member id alone before version 3', async () => {
    const { cluster } = await soleBroker();
    const { member } = await joinAndSync(cluster);
    expect((await cluster.call(1, leaveGroupApi, 2, member)).errorCode).toBe(0);
    expect((await cluster.call(1, heartbeatApi, 4, member)).errorCode).toBe(unknownMemberId);
  });

  it('makes no group by a request that names a member id', async () => {
    const { cluster } = await soleBroker();
    const who = { groupId: 'old', memberId: 'x', generationId: 1 };
    const answers = [
      await cluster.call(1, joinGroupApi, 9, { ...joining, memberId: 'x' }),
      await cluster.call(1, syncGroupApi, 4, { ...who, assignments: [] }),
      await cluster.call(1, heartbeatApi, 4, who),
      await cluster.call(1, leaveGroupApi, 2, who),
    ];
    for (const answer of answers) expect(answer.errorCode).toBe(unknownMemberId);
    const members = [{ memberId: 'x' }];
    expect(await cluster.call(1, leaveGroupApi, 3, { groupId: 'old', members })).toMatchObject({
      errorCode: 0,
      members: [{ memberId: 'x', errorCode: unknownMemberId }],
    });
    const stray = { ...firstBeat, memberEpoch: 1 };
    expect(await cluster.call(1, consumerGroupHeartbeatApi, 1, stray)).toMatchObject({
      errorCode: groupIdNotFound,
      errorMessage: 'There is no such consumer group.',
    });
    expect((await cluster.call(1, listGroupsApi, 3, {})).groups).toEqual([]);
  });

  it.each([
    [0, 10_000, false, false],
    [3, 20_000, false, false],
    [4, 20_000, true, false],
    [8, 20_000, true, false],
    [9, 20_000, true, true],
  ])(
    'joins on the terms of version %i',
    (version, rebalanceTimeoutMs, knowsMemberIdRequired, maySkipAssignment) => {
      const steps: unknown[] = [];
      const door = standIn<ClassicDoor>({ step: (event) => void steps.push(event) });
      const groups = standIn<GroupCoordinator>({ classicOf: () => door });
      ask(contextWith({ groups }), joinGroupApi, version, joining);
      const request = { rebalanceTimeoutMs, knowsMemberIdRequired, maySkipAssignment };
      expect(steps).toMatchObject([{ kind: 'join', request }]);
    },
  );

  it('has to name both protocol and type when it syncs in version 5', () => {
    const body = { groupId: 'old', memberId: 'x', generationId: 1, assignments: [] };
    const code = (more: object) =>
      answerTo(elsewhere, syncGroupApi, 5, { ...body, ...more }).errorCode;
    expect(code({ protocolType: 'consumer' })).toBe(errorCode.inconsistentGroupProtocol);
    expect(code({ protocolName: 'range' })).toBe(errorCode.inconsistentGroupProtocol);
    expect(code(protocol)).toBe(notCoordinator);
  });
});

describe('a member of a consumer group', () => {
  it('is told its assignment once, and in version 0 an id', async () => {
    const { cluster, topicId, admitted } = await threeGroups();
    const topicPartitions = [{ topicId, partitions: [0, 1] }];
    expect(admitted).toMatchObject({ memberId: 'm', assignment: { topicPartitions } });
    const { memberEpoch } = admitted;
    const beat = (version: number, body: typeof firstBeat | typeof next) =>
      cluster.call(1, consumerGroupHeartbeatApi, version, body);
    const next = { groupId: 'new', memberId: 'm', memberEpoch, topicPartitions };
    expect(await beat(1, next)).toMatchObject({ errorCode: 0, memberEpoch, assignment: null });
    const nameless = { ...firstBeat, memberId: '' };
    expect((await beat(1, nameless)).errorCode).toBe(errorCode.invalidRequest);
    expect((await beat(0, nameless)).memberId).toMatch(/.{20}/);
  });

  it('hears what is wrong with its request before where the group is', () => {
    const told = (more: object) =>
      answerTo(elsewhere, consumerGroupHeartbeatApi, 1, { ...firstBeat, ...more });
    expect(told({})).toMatchObject({ errorCode: notCoordinator, errorMessage: null });
    expect(told({ memberId: '' }).errorCode).toBe(errorCode.invalidRequest);
    expect(told({ groupId: ' ' })).toMatchObject({
      errorCode: errorCode.invalidRequest,
      errorMessage: "GroupId can't be empty.",
    });
  });

  it.each([
    ['bidirectional', 0, 'classic'],
    ['upgrade', 0, 'consumer'],
    ['downgrade', groupIdNotFound, 'classic'],
    ['disabled', groupIdNotFound, 'classic'],
  ] as const)(
    'that visits a classic group under the policy %s is told %i and leaves it %s',
    async (policy, code, groupType) => {
      const { cluster } = await soleBroker({ groupConsumerMigrationPolicy: policy });
      await joinAndSync(cluster);
      const beat = { ...firstBeat, groupId: 'old' };
      expect((await cluster.call(1, consumerGroupHeartbeatApi, 1, beat)).errorCode).toBe(code);
      await cluster.call(1, consumerGroupHeartbeatApi, 1, { ...beat, memberEpoch: -1 });
      expect((await cluster.call(1, listGroupsApi, 5, {})).groups).toMatchObject([{ groupType }]);
    },
  );
});

describe('groups as an administrator sees them', () => {
  const client = { clientId: 'test', clientHost: '/client' };
  const notFound = { errorCode: groupIdNotFound, members: [], authorizedOperations: untold };

  it('DescribeGroups tells classic ones, and calls the others dead', async () => {
    const { cluster, memberId } = await threeGroups();
    const groups = ['old', 'simple', 'new', 'absent'];
    const told = async (version: number, includeAuthorizedOperations: boolean) =>
      (await cluster.call(1, describeGroupsApi, version, { groups, includeAuthorizedOperations }))
        .groups;
    const bare = { errorMessage: null, protocolType: '', protocolData: '', members: [] };
    const allowed = { ...bare, errorCode: 0, authorizedOperations: 3400 };
    const dead = { ...bare, ...notFound, groupState: 'Dead' };
    const bytes = { memberMetadata: metadata, memberAssignment: assignment };
    const members = [{ memberId, groupInstanceId: 'i', ...client, ...bytes }];
    const stable = { groupState: 'Stable', protocolType: 'consumer', protocolData: 'range' };
    expect(await told(6, true)).toEqual([
      { ...allowed, ...stable, groupId: 'old', members },
      { ...allowed, groupId: 'simple', groupState: 'Empty' },
      { ...dead, groupId: 'new', errorMessage: 'Group new is not a classic group.' },
      { ...dead, groupId: 'absent', errorMessage: 'Group absent not found.' },
    ]);
    for (const group of await told(5, false)) {
      expect(group).toMatchObject({ errorCode: 0, authorizedOperations: untold });
    }
  });

  it('ConsumerGroupDescribe tells those of the consumer protocol, and no other', async () => {
    const { cluster, topicId, admitted } = await threeGroups();
    const groupIds = ['new', 'old', 'absent', ''];
    const told = (includeAuthorizedOperations: boolean) =>
      cluster.call(1, consumerGroupDescribeApi, 1, { groupIds, includeAuthorizedOperations });
    const { memberEpoch } = admitted;
    const all = { topicPartitions: [{ topicId, topicName: 'orders', partitions: [0, 1] }] };
    const member = { ...client, memberId: 'm', instanceId: 'j', rackId: 'r', memberType: 1 };
    const topics = { subscribedTopicNames: ['orders'], subscribedTopicRegex: '' };
    const members = [{ ...member, ...topics, memberEpoch, assignment: all, targetAssignment: all }];
    const epochs = { groupEpoch: memberEpoch, assignmentEpoch: memberEpoch };
    const stable = { groupState: 'Stable', assignorName: 'uniform', authorizedOperations: 3400 };
    expect((await told(true)).groups).toMatchObject([
      { ...epochs, ...stable, members },
      { ...notFound, errorMessage: 'Group old is not a consumer group.' },
      { ...notFound, errorMessage: 'Group absent not found.' },
      { ...notFound, errorCode: errorCode.invalidGroupId },
    ]);
    expect((await told(false)).groups[0]?.authorizedOperations).toBe(untold);
  });

  it('ListGroups filters by state and by type, in whatever case', async () => {
    const { cluster } = await threeGroups();
    const listed = async (statesFilter: string[], typesFilter: string[]) => {
      const { groups } = await cluster.call(1, listGroupsApi, 5, { statesFilter, typesFilter });
      return groups.map((one) => [one.groupId, one.protocolType, one.groupState, one.groupType]);
    };
    const old = ['old', 'consumer', 'Stable', 'classic'];
    const young = ['new', 'consumer', 'Stable', 'consumer'];
    expect(await listed([], [])).toEqual([old, young, ['simple', '', 'Empty', 'classic']]);
    expect(await listed(['STABLE', 'Dead'], [])).toEqual([old, young]);
    expect(await listed(['stable'], ['Classic'])).toEqual([old]);
  });

  it('DeleteGroups answers each group once, when all are settled', async () => {
    const { cluster } = await threeGroups();
    const deleted = async (...groupsNames: string[]) =>
      (await cluster.call(1, deleteGroupsApi, 3, { groupsNames })).results;
    expect(await deleted('simple', 'old', 'simple', 'absent')).toMatchObject([
      { groupId: 'simple', errorCode: 0 },
      { groupId: 'old', errorCode: errorCode.nonEmptyGroup },
      { groupId: 'absent', errorCode: groupIdNotFound },
    ]);
    expect(await deleted()).toEqual([]);
  });
});

describe('a broker that cannot serve a group', () => {
  it('says why in every answer about it', () => {
    const context = refusingWith(loading);
    const refused = { errorCode: loading };
    const joined = (version: number) =>
      answerTo(context, joinGroupApi, version, { ...joining, memberId: 'x' });
    const nothing = { generationId: -1, leader: '', members: [], skipAssignment: false };
    expect(joined(9)).toMatchObject({ ...refused, ...nothing, memberId: 'x' });
    expect([joined(6).protocolName, joined(7).protocolName]).toEqual(['', null]);
    for (const version of [2, 3]) {
      const body = { groupId: 'g', memberId: 'x', members: [] };
      expect(answerTo(context, leaveGroupApi, version, body)).toMatchObject(refused);
    }
    const each = [{ ...refused, groupId: 'g' }];
    const asked = { groups: ['g'], groupIds: ['g'], includeAuthorizedOperations: true };
    expect(answerTo(context, describeGroupsApi, 6, asked).groups).toMatchObject(each);
    expect(answerTo(context, consumerGroupDescribeApi, 1, asked).groups).toMatchObject(each);
    expect(answerTo(context, deleteGroupsApi, 2, { groupsNames: ['g'] }).results).toMatchObject(
      each,
    );
  });

  it('lets members live while it loads, but lists nothing until then', () => {
    const beat = { groupId: 'g', memberId: 'x', generationId: 1 };
    const codes = [refusingWith(loading), elsewhere].map((context) => [
      answerTo(context, heartbeatApi, 4, beat).errorCode,
      answerTo(context, listGroupsApi, 5, {}).errorCode,
    ]);
    expect(codes).toEqual([
      [0, loading],
      [notCoordinator, 0],
    ]);
  });
});
