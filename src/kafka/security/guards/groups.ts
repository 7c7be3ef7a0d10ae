/** The rights to join, inspect and delete groups, and to commit and fetch their offsets. */

import { zeroUuid } from '../../../base/ids.ts';
import { offsetCommitApi } from '../../protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../protocol/apis/09-offset-fetch.ts';
import { findCoordinatorApi } from '../../protocol/apis/10-find-coordinator.ts';
import { joinGroupApi } from '../../protocol/apis/11-join-group.ts';
import { heartbeatApi } from '../../protocol/apis/12-heartbeat.ts';
import { leaveGroupApi } from '../../protocol/apis/13-leave-group.ts';
import { syncGroupApi } from '../../protocol/apis/14-sync-group.ts';
import { describeGroupsApi } from '../../protocol/apis/15-describe-groups.ts';
import { listGroupsApi } from '../../protocol/apis/16-list-groups.ts';
import { deleteGroupsApi } from '../../protocol/apis/42-delete-groups.ts';
import { offsetDeleteApi } from '../../protocol/apis/47-offset-delete.ts';
import { consumerGroupHeartbeatApi } from '../../protocol/apis/68-consumer-group-heartbeat.ts';
import { consumerGroupDescribeApi } from '../../protocol/apis/69-consumer-group-describe.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Api, ResponseInput } from '../../protocol/schema.ts';
import { clusterName, type Operation } from '../acl/model.ts';
import {
  authorizedOperations,
  denial,
  each,
  filtering,
  type Guard,
  type GuardContext,
  type GuardRow,
  guarded,
  topicDenial,
  whole,
} from './guard.ts';

type OfGroup = Api<{ readonly groupId: string }>;

export const onGroup = <A extends OfGroup>(operation: Operation): Guard<A> =>
  whole<A>(({ groupId }, context) => denial(context, operation, 'group', groupId));

const coordinatorDenial = (context: GuardContext, keyType: number, key: string): number =>
  keyType === 0 || keyType === 1
    ? denial(context, 'describe', keyType === 0 ? 'group' : 'transactionalId', key)
    : keyType === 2
      ? denial(context, 'clusterAction', 'cluster')
      : errorCode.none;

type OffsetFetch = typeof offsetFetchApi;
type FetchedTopics = ResponseInput<OffsetFetch>['groups'] extends readonly (infer G)[] | undefined
  ? G extends { topics: infer T }
    ? T
    : never
  : never;

/** Topics that were not named are left out. Named ones get an error in place of their offsets. */
function visibleOffsets(
  topics: FetchedTopics,
  context: GuardContext,
  wereNamed: boolean,
): FetchedTopics {
  return topics.flatMap((topic) => {
    const name = topic.name || context.image.topicsById.get(topic.topicId ?? zeroUuid)?.name;
    if (name === undefined || context.access.allows('describe', 'topic', name)) return topic;
    if (!wereNamed) return [];
    const code = denial(context, 'describe', 'topic', name);
    const partitions = topic.partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      committedOffset: -1,
      metadata: '',
      errorCode: code,
    }));
    return { ...topic, partitions };
  });
}

const fetchedOffsets = filtering<OffsetFetch>((response, context, body) => {
  const ofAll = new Set(
    body.groups.filter(({ topics }) => topics === null).map(({ groupId }) => groupId),
  );
  return {
    ...response,
    topics: visibleOffsets(
      response.topics ?? [],
      context,
      body.topics !== null,
    ) as typeof response.topics,
    groups: response.groups?.map((group) => ({
      ...group,
      topics: visibleOffsets(group.topics, context, !ofAll.has(group.groupId)),
    })),
  };
});

interface Described {
  readonly groupId: string;
  readonly authorizedOperations?: number | undefined;
}

export const withOperations = <T extends Described>(group: T, context: GuardContext): T => ({
  ...group,
  authorizedOperations: authorizedOperations(
    context,
    group.authorizedOperations,
    'group',
    group.groupId,
  ),
});

/** A group that is assigned a hidden topic is hidden as a whole. */
const describedConsumers = filtering<typeof consumerGroupDescribeApi>((response, context) => ({
  ...response,
  groups: response.groups.map((group) => {
    const isVisible = group.members
      .flatMap(({ assignment, targetAssignment }) => [
        ...assignment.topicPartitions,
        ...targetAssignment.topicPartitions,
      ])
      .every(({ topicName }) => context.access.allows('describe', 'topic', topicName));
    if (isVisible) return withOperations(group, context);
    return {
      errorCode: errorCode.topicAuthorizationFailed,
      errorMessage: 'The group has topics that the client may not describe.',
      groupId: group.groupId,
      groupState: '',
      groupEpoch: 0,
      assignmentEpoch: 0,
      assignorName: '',
      members: [],
    };
  }),
}));

export const subscribable = (
  { subscribedTopicNames: names }: { readonly subscribedTopicNames: readonly string[] | null },
  { access }: GuardContext,
): number =>
  (names ?? []).every((name) => access.demand('describe', 'topic', name))
    ? errorCode.none
    : errorCode.topicAuthorizationFailed;

export const describable = (group: string, context: GuardContext): number =>
  denial(context, 'describe', 'group', group);

export const groupGuards: readonly GuardRow[] = [
  guarded(
    findCoordinatorApi,
    whole(({ keyType, key }, context, version) =>
      version < 4 ? coordinatorDenial(context, keyType, key) : errorCode.none,
    ),
    each('coordinatorKeys', 'coordinators', (key, context, { body }) =>
      coordinatorDenial(context, body.keyType, key),
    ),
  ),
  guarded(joinGroupApi, onGroup('read')),
  guarded(syncGroupApi, onGroup('read')),
  guarded(heartbeatApi, onGroup('read')),
  guarded(leaveGroupApi, onGroup('read')),
  guarded(consumerGroupHeartbeatApi, onGroup('read'), whole(subscribable)),
  guarded(
    offsetCommitApi,
    onGroup('read'),
    each('topics', 'topics', ({ name, topicId }, context, { version }) =>
      topicDenial(context, 'read', name, version >= 10 ? topicId : null),
    ),
  ),
  guarded(
    offsetFetchApi,
    whole(({ groupId }, context, version) =>
      version < 8 ? describable(groupId, context) : errorCode.none,
    ),
    each('groups', 'groups', ({ groupId }, context) => describable(groupId, context)),
    fetchedOffsets,
  ),
  guarded(
    offsetDeleteApi,
    onGroup('delete'),
    each('topics', 'topics', ({ name }, context) => denial(context, 'read', 'topic', name)),
  ),
  guarded(
    describeGroupsApi,
    each('groups', 'groups', describable),
    filtering((response, context) => ({
      ...response,
      groups: response.groups.map((group) => withOperations(group, context)),
    })),
  ),
  guarded(consumerGroupDescribeApi, each('groupIds', 'groups', describable), describedConsumers),
  guarded(
    listGroupsApi,
    filtering((response, { access }) =>
      access.allows('describe', 'cluster', clusterName)
        ? response
        : {
            ...response,
            groups: response.groups.filter(({ groupId }) =>
              access.allows('describe', 'group', groupId),
            ),
          },
    ),
  ),
  guarded(
    deleteGroupsApi,
    each('groupsNames', 'results', (group, context) => denial(context, 'delete', 'group', group)),
  ),
];
