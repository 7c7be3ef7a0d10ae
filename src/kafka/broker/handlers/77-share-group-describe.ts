/**
 * ShareGroupDescribe, version 1 (KIP-932).
 * - An unknown group, or one of another type, is GROUP_ID_NOT_FOUND.
 * - It shows only committed changes. Deleted topics are left out of the assignments.
 */

import { shareGroupMessage } from '../../group/share/members.ts';
import { shareGroupDescribeApi } from '../../protocol/apis/77-share-group-describe.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { ResponseInput } from '../../protocol/schema.ts';
import { serve } from '../../rpc/served-api.ts';
import { undescribedShareGroup } from '../../rpc/share-errors.ts';
import type { BrokerContext, BrokerHandler } from '../context.ts';
import { groupOperations, operationsUntold } from '../topic-view.ts';

type Described = ResponseInput<typeof shareGroupDescribeApi>['groups'][number];

const handle: BrokerHandler<typeof shareGroupDescribeApi> = (context, request) => {
  const { groupIds, includeAuthorizedOperations } = request.body;
  const operations = includeAuthorizedOperations ? groupOperations : operationsUntold;
  request.respond({ groups: groupIds.map((id) => describe(context, id, operations)) });
};

function describe(
  { groups, image }: BrokerContext,
  groupId: string,
  operations: number,
): Described {
  const found = groups.shareOf(groupId, false);
  const group =
    typeof found !== 'number' && found.committed.isGone ? errorCode.groupIdNotFound : found;
  if (typeof group === 'number')
    return {
      ...undescribedShareGroup(groupId, group),
      errorMessage: shareGroupMessage(group, groupId),
    };
  const { epoch, targetEpoch, tables } = group.committed;
  const members = [...tables.member].map(([memberId, member]) => {
    const { memberEpoch = 0, assignedPartitions = [] } = tables.current.get(memberId) ?? {};
    const topicPartitions = assignedPartitions.flatMap((assigned) => {
      const topicName = image.topicsById.get(assigned.topicId)?.name;
      return topicName === undefined ? [] : [{ ...assigned, topicName }];
    });
    return { ...member, memberId, memberEpoch, assignment: { topicPartitions } };
  });
  return {
    errorCode: errorCode.none,
    groupId,
    groupState: group.state,
    groupEpoch: epoch,
    assignmentEpoch: targetEpoch,
    assignorName: 'simple',
    members,
    authorizedOperations: operations,
  };
}

export const servedShareGroupDescribe = serve(shareGroupDescribeApi, [1, 1], handle);
