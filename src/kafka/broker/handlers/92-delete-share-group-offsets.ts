/**
 * DeleteShareGroupOffsets, version 0 (KIP-932).
 * - It deletes a group's state for whole topics. A topic without any is UNKNOWN_TOPIC_OR_PARTITION.
 * - A group with members is NON_EMPTY_GROUP.
 */

import { zeroUuid } from '../../../base/ids.ts';
import { shareGroupMessage } from '../../group/share/members.ts';
import { deleteShareGroupOffsetsApi } from '../../protocol/apis/92-delete-share-group-offsets.ts';
import { errorCode } from '../../protocol/errors.ts';
import { serve } from '../../rpc/served-api.ts';
import type { BrokerHandler } from '../context.ts';

const handle: BrokerHandler<typeof deleteShareGroupOffsetsApi> = ({ groups, image }, request) => {
  const { groupId, topics } = request.body;
  const group = groups.shareOf(groupId, false);
  if (typeof group === 'number') {
    request.respond({
      errorCode: group,
      errorMessage: shareGroupMessage(group, groupId),
      responses: [],
    });
    return;
  }
  const known = new Set(group.offsets.topics.map(({ topicId }) => topicId));
  const responses = topics.map(({ topicName }) => {
    const topicId = image.topicsByName.get(topicName)?.id ?? zeroUuid;
    if (known.has(topicId)) return { topicName, topicId, errorCode: errorCode.none };
    const errorMessage = 'The group has no offsets for this topic.';
    return {
      topicName,
      topicId: zeroUuid,
      errorCode: errorCode.unknownTopicOrPartition,
      errorMessage,
    };
  });
  group.offsets.deleteTopics(
    responses.filter(({ topicId }) => known.has(topicId)),
    request.guard((code) => request.respond({ errorCode: code, responses: code ? [] : responses })),
  );
};

export const servedDeleteShareGroupOffsets = serve(deleteShareGroupOffsetsApi, [0, 0], handle);
