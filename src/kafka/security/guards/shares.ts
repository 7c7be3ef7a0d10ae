/**
 * The rights to use, inspect and reset share groups. The handlers of ShareFetch and
 * ShareAcknowledge authorize topics themselves. The share coordinator's APIs need ClusterAction.
 */

import { zeroUuid } from '../../../base/ids.ts';
import { shareGroupHeartbeatApi } from '../../protocol/apis/76-share-group-heartbeat.ts';
import { shareGroupDescribeApi } from '../../protocol/apis/77-share-group-describe.ts';
import { shareFetchApi } from '../../protocol/apis/78-share-fetch.ts';
import { shareAcknowledgeApi } from '../../protocol/apis/79-share-acknowledge.ts';
import { describeShareGroupOffsetsApi } from '../../protocol/apis/90-describe-share-group-offsets.ts';
import { alterShareGroupOffsetsApi } from '../../protocol/apis/91-alter-share-group-offsets.ts';
import { deleteShareGroupOffsetsApi } from '../../protocol/apis/92-delete-share-group-offsets.ts';
import { errorCode } from '../../protocol/errors.ts';
import { undescribedShareGroup } from '../../rpc/share-errors.ts';
import { describable, onGroup, subscribable, withOperations } from './groups.ts';
import type { GuardContext, GuardRow } from './guard.ts';
import { denial, each, filtering, guarded, whole } from './guard.ts';

const reading = (
  { groupId }: { readonly groupId: string | null },
  context: GuardContext,
): number => (groupId === null ? errorCode.none : denial(context, 'read', 'group', groupId));

const readable = ({ topicName }: { readonly topicName: string }, context: GuardContext): number =>
  denial(context, 'read', 'topic', topicName);

/** A group that is assigned a hidden topic is hidden as a whole. */
const describedGroups = filtering<typeof shareGroupDescribeApi>((response, context) => ({
  ...response,
  groups: response.groups.map((group) => {
    const isVisible = group.members
      .flatMap(({ assignment }) => assignment.topicPartitions)
      .every(({ topicName }) => context.access.allows('describe', 'topic', topicName));
    return isVisible
      ? withOperations(group, context)
      : undescribedShareGroup(group.groupId, errorCode.topicAuthorizationFailed);
  }),
}));

/** A hidden topic is left out, or gets an error if the request named it. */
const describedOffsets = filtering<typeof describeShareGroupOffsetsApi>(
  (response, context, body) => {
    const ofAll = new Set(
      body.groups.filter(({ topics }) => topics === null).map(({ groupId }) => groupId),
    );
    const groups = response.groups.map((group) => ({
      ...group,
      topics: group.topics.flatMap((topic) => {
        const { topicName } = topic;
        if (context.access.allows('describe', 'topic', topicName)) return topic;
        if (ofAll.has(group.groupId)) return [];
        const hidden = {
          startOffset: -1,
          leaderEpoch: 0,
          errorCode: denial(context, 'describe', 'topic', topicName),
        };
        const partitions = topic.partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          ...hidden,
        }));
        return { topicName, topicId: zeroUuid, partitions };
      }),
    }));
    return { ...response, groups };
  },
);

export const shareGuards: readonly GuardRow[] = [
  guarded(shareGroupHeartbeatApi, onGroup('read'), whole(subscribable)),
  guarded(shareGroupDescribeApi, each('groupIds', 'groups', describable), describedGroups),
  guarded(shareFetchApi, whole(reading)),
  guarded(shareAcknowledgeApi, whole(reading)),
  guarded(
    describeShareGroupOffsetsApi,
    each('groups', 'groups', ({ groupId }, context) => describable(groupId, context)),
    describedOffsets,
  ),
  guarded(alterShareGroupOffsetsApi, onGroup('read'), each('topics', 'responses', readable)),
  guarded(deleteShareGroupOffsetsApi, onGroup('delete'), each('topics', 'responses', readable)),
];
