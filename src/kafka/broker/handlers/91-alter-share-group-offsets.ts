/**
 * AlterShareGroupOffsets, version 0 (KIP-932).
 * - It sets start offsets and discards the delivery state. It creates the group if necessary.
 * - A group with members is NON_EMPTY_GROUP.
 */

import { zeroUuid } from '../../../base/ids.ts';
import { shareGroupMessage } from '../../group/share/members.ts';
import type { ShareStart } from '../../group/share/offsets.ts';
import { alterShareGroupOffsetsApi } from '../../protocol/apis/91-alter-share-group-offsets.ts';
import { errorCode } from '../../protocol/errors.ts';
import { serve } from '../../rpc/served-api.ts';
import { partitionKey, stateInImage } from '../../share/keys.ts';
import type { BrokerHandler } from '../context.ts';

const handle: BrokerHandler<typeof alterShareGroupOffsetsApi> = ({ groups, image }, request) => {
  const { groupId, topics } = request.body;
  const starts = new Map<string, ShareStart>();
  const responses = topics.map(({ topicName, partitions }) => {
    const topicId = image.topicsByName.get(topicName)?.id ?? zeroUuid;
    const results = partitions.map(({ partitionIndex, startOffset }) => {
      const start = { topicId, topicName, partition: partitionIndex, startOffset };
      const exists = stateInImage(image, start) !== undefined;
      if (exists) starts.set(partitionKey(start), start);
      return {
        partitionIndex,
        errorCode: exists ? errorCode.none : errorCode.unknownTopicOrPartition,
      };
    });
    return { topicName, topicId, partitions: results };
  });
  const respond = request.guard((code: number) =>
    request.respond({
      errorCode: code,
      errorMessage: shareGroupMessage(code, groupId),
      responses: code ? [] : responses,
    }),
  );
  const group = groups.shareOf(groupId, true);
  if (typeof group === 'number') respond(group);
  else if (starts.size === 0) respond(group.deleteProblem());
  else group.offsets.reset([...starts.values()], respond);
};

export const servedAlterShareGroupOffsets = serve(alterShareGroupOffsetsApi, [0, 0], handle);
