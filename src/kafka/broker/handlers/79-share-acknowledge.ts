/**
 * ShareAcknowledge, versions 1–2 (KIP-932).
 * - The acknowledgements of one partition are applied together or not at all. A record that the
 *   member does not hold is INVALID_RECORD_STATE.
 * - It responds when the share coordinator has committed them.
 * 2: lock renewal (KIP-1222).
 */

import { shareAcknowledgeApi } from '../../protocol/apis/79-share-acknowledge.ts';
import { errorCode } from '../../protocol/errors.ts';
import { shareSessionEpoch } from '../../protocol/share-fields.ts';
import { serve } from '../../rpc/served-api.ts';
import { shareGroupSettings } from '../../share/group-settings.ts';
import { isShareMemberId } from '../../share/keys.ts';
import type { BrokerHandler } from '../context.ts';
import {
  acknowledgeAll,
  hasAcknowledgements,
  invalidShareIds,
  refuseShareRequest,
  shareResponses,
} from '../fetch/share-requests.ts';

const handle: BrokerHandler<typeof shareAcknowledgeApi> = (context, request) => {
  const { groupId, memberId, shareSessionEpoch: epoch } = request.body;
  const { sessions, settings } = context.shares;
  if (groupId === null || !isShareMemberId(memberId)) {
    refuseShareRequest(request, errorCode.invalidRequest, invalidShareIds);
    return;
  }
  const session = sessions.resume(groupId, memberId, epoch);
  if (typeof session === 'number') {
    refuseShareRequest(request, session);
    return;
  }
  acknowledgeAll(context, request, session, (codes) => {
    if (epoch === shareSessionEpoch.close) sessions.close(session);
    // Kafka confirms partitions without acknowledgements only beside others that have some.
    const listed = hasAcknowledgements(request) ? codes : codes.filter(({ code }) => code);
    request.respond({
      errorCode: errorCode.none,
      acquisitionLockTimeoutMs: shareGroupSettings(context.image, settings, groupId).lockDurationMs,
      ...shareResponses(context, request.session, listed, () => ({})),
    });
  });
};

export const servedShareAcknowledge = serve(shareAcknowledgeApi, [1, 2], handle);
