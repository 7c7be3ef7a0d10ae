/** Requests about consumer groups, with results in the addon's shapes. */
import type { AdminCall } from '../../kafka/client/admin/admin-call.ts';
import type { GroupListing } from '../../kafka/client/admin/group-admin.ts';
import {
  describedClassic,
  describedNew,
  type GroupDescription,
} from '../../kafka/client/admin/group-description.ts';
import { endpointOf } from '../../kafka/client/connect/connection-pool.ts';
import { isCoordinatorError } from '../../kafka/client/group/coordinator-errors.ts';
import { coordinatorIn, coordinatorQuery } from '../../kafka/client/group/coordinator-query.ts';
import {
  fetchedOffsets,
  fetchRequest,
  newestByName,
} from '../../kafka/client/group/offset-requests.ts';
import type { TopicPartition } from '../../kafka/client/group/topic-partition.ts';
import { offsetFetchApi } from '../../kafka/protocol/apis/09-offset-fetch.ts';
import { findCoordinatorApi } from '../../kafka/protocol/apis/10-find-coordinator.ts';
import { describeGroupsApi } from '../../kafka/protocol/apis/15-describe-groups.ts';
import { deleteGroupsApi } from '../../kafka/protocol/apis/42-delete-groups.ts';
import { consumerGroupDescribeApi } from '../../kafka/protocol/apis/69-consumer-group-describe.ts';
import { errorCode, isRetriable } from '../../kafka/protocol/errors.ts';
import type { Api, RequestInput, ResponseOf } from '../../kafka/protocol/schema.ts';
import { Failure, plainError } from '../errors.ts';
import { noOffset } from '../partitions.ts';
import { ask, operationsIn } from './topics.ts';

/** By librdkafka's numbers. */
const states = ['', 'preparingrebalance', 'completingrebalance', 'stable', 'dead', 'empty'];
const types = ['', 'consumer', 'classic'];
const numberIn = (names: string[], name: string): number =>
  Math.max(0, names.indexOf(name.toLowerCase()));

/** The last version of DescribeGroups that describes an unknown group as dead. */
const describeVersion = 5;

async function askCoordinator<A extends Api>(
  call: AdminCall,
  groupId: string,
  request: { api: A; body: RequestInput<A>; maxVersion?: number },
  codeIn: (response: ResponseOf<A>) => number,
) {
  const passes = (code: number): boolean => isCoordinatorError(code) || isRetriable(code);
  for (; ; await call.pause()) {
    const found = coordinatorIn(await ask(call, findCoordinatorApi, coordinatorQuery(groupId)));
    if (passes(found.errorCode)) continue;
    if (found.errorCode !== 0) throw new Failure(found.errorCode);
    const { api, body, maxVersion } = request;
    const { response } = await call.ask(api, body, endpointOf(found), maxVersion);
    if (response === null || passes(codeIn(response))) continue;
    const coordinator = { id: found.nodeId, host: found.host, port: found.port };
    return { response, code: codeIn(response), coordinator };
  }
}

const kindOf = (protocolType: string) => ({
  isSimpleConsumerGroup: protocolType === '',
  protocolType: protocolType === '' ? 'simple' : 'consumer',
});

export function listingsForJs(all: readonly GroupListing[], options: unknown): object {
  const { matchConsumerGroupStates, matchConsumerGroupTypes } = Object(options);
  const matches = (wanted: number[] | undefined, value: number): boolean =>
    !wanted?.length || wanted.includes(value);
  const groups = all
    .filter(({ protocolType }) => protocolType === '' || protocolType === 'consumer')
    .map(({ groupId, protocolType, state, type }) => ({
      groupId,
      ...kindOf(protocolType),
      state: numberIn(states, state),
      type: numberIn(types, type),
    }))
    .filter(({ state }) => matches(matchConsumerGroupStates, state))
    .filter(({ type }) => matches(matchConsumerGroupTypes, type));
  return { errors: [], groups };
}

function membersForJs({ members, protocol }: GroupDescription): object[] {
  const listed = (partitions: readonly TopicPartition[]) => ({
    topicPartitions: partitions.map(({ partition, topic }) => ({ partition, topic })),
  });
  return members.map((member) => ({
    clientHost: member.host,
    clientId: member.clientId,
    memberId: member.memberId,
    memberAssignment: null,
    memberMetadata: null,
    ...(member.instanceId !== null && { groupInstanceId: member.instanceId }),
    assignment: listed(member.assignment),
    ...(protocol === 'consumer' && { targetAssignment: listed(member.target) }),
  }));
}

export async function describeGroup(
  call: AdminCall,
  groupId: string,
  includeAuthorizedOperations: boolean,
): Promise<object> {
  const body = { groupIds: [groupId], groups: [groupId], includeAuthorizedOperations };
  const codeIn = ({ groups }: { groups: readonly { errorCode: number }[] }) => groups[0]!.errorCode;
  const asNew = await askCoordinator(
    call,
    groupId,
    { api: consumerGroupDescribeApi, body },
    codeIn,
  );
  const request = { api: describeGroupsApi, body, maxVersion: describeVersion };
  const asClassic =
    asNew.code === errorCode.groupIdNotFound || asNew.code === errorCode.unsupportedVersion
      ? await askCoordinator(call, groupId, request, codeIn)
      : null;
  const classic = asClassic?.response.groups[0];
  const group = classic ? describedClassic(classic) : describedNew(asNew.response.groups[0]!);
  const { code, coordinator, response } = asClassic ?? asNew;
  return {
    groupId,
    ...(code !== 0 && { error: plainError(code) }),
    members: membersForJs(group),
    ...kindOf(classic?.protocolType ?? 'consumer'),
    protocol: group.assignor,
    partitionAssignor: group.assignor,
    state: numberIn(states, group.state),
    type: numberIn(types, group.protocol),
    coordinator,
    ...operationsIn(response.groups[0]!.authorizedOperations),
  };
}

export async function deleteGroup(call: AdminCall, groupId: string): Promise<object> {
  const request = { api: deleteGroupsApi, body: { groupsNames: [groupId] } };
  const { code } = await askCoordinator(call, groupId, request, (one) => one.results[0]!.errorCode);
  return { groupId, errorCode: code, ...(code !== 0 && { error: plainError(code) }) };
}

export async function listGroupOffsets(
  call: AdminCall,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
  requireStable: boolean,
): Promise<object> {
  const body = { ...fetchRequest(groupId, null, partitions), requireStable };
  const request = { api: offsetFetchApi, body, maxVersion: newestByName };
  const codeIn = (one: ResponseOf<typeof offsetFetchApi>): number => fetchedOffsets(one).errorCode;
  const { response, code } = await askCoordinator(call, groupId, request, codeIn);
  if (code !== 0) throw new Failure(code);
  return {
    groupId,
    partitions: fetchedOffsets(response).offsets.map((one) => ({
      topic: one.topic,
      partition: one.partition,
      offset: one.offset < 0 ? noOffset : one.offset,
      metadata: one.metadata || null,
      ...(one.leaderEpoch >= 0 && { leaderEpoch: one.leaderEpoch }),
    })),
  };
}
