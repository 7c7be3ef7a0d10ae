/**
 * ShareFetch, versions 1–2 (KIP-932).
 * - It applies its acknowledgements first, and responds when they are stored and the fetch is done.
 * - A response lists the partitions that are new to the session, have records or an error, had an
 *   error last time, or were acknowledged.
 * - The leader does not check that the member is in the group.
 * 2: a strict record limit (KIP-1206); lock renewal, in a request that fetches nothing (KIP-1222).
 */

import { joinBytes } from '../../../base/bytes.ts';
import { msToMicros } from '../../../base/time.ts';
import { placesOf } from '../../group/share/assignor.ts';
import { shareFetchApi } from '../../protocol/apis/78-share-fetch.ts';
import { errorCode } from '../../protocol/errors.ts';
import { acquireMode, shareSessionEpoch } from '../../protocol/share-fields.ts';
import type { Request } from '../../rpc/contract.ts';
import { serve } from '../../rpc/served-api.ts';
import type { ShareGroupSettings } from '../../share/group-settings.ts';
import { shareGroupSettings } from '../../share/group-settings.ts';
import type { TopicIdPartition } from '../../share/keys.ts';
import { isShareMemberId, partitionKey } from '../../share/keys.ts';
import type { ShareSession, ShareSessions } from '../../share/leader/sessions.ts';
import type { ShareFetchWork } from '../../share/leader/share-fetch.ts';
import { fetchShared } from '../../share/leader/share-fetch.ts';
import type { Acquired } from '../../share/leader/share-partition.ts';
import { nothingAcquired } from '../../share/leader/share-partition.ts';
import type { BrokerContext, BrokerHandler } from '../context.ts';
import type { PartitionCode } from '../fetch/share-requests.ts';
import {
  acknowledgeAll,
  hasAcknowledgements,
  invalidShareIds,
  refuseShareRequest,
  sharePartitionProblem,
  shareResponses,
} from '../fetch/share-requests.ts';
import { maxSharePartitions } from '../request-bounds.ts';

type ShareFetch = Request<typeof shareFetchApi>;
type Fetched = Acquired & TopicIdPartition;

const handle: BrokerHandler<typeof shareFetchApi> = (context, request) => {
  const { groupId, memberId, shareSessionEpoch: epoch, maxWaitMs } = request.body;
  const { sessions } = context.shares;
  const problem = problemOf(request);
  if (groupId === null || !isShareMemberId(memberId) || problem !== null) {
    refuseShareRequest(request, errorCode.invalidRequest, problem ?? invalidShareIds);
    return;
  }
  const session =
    epoch === shareSessionEpoch.open
      ? sessions.open(groupId, memberId, request.session)
      : sessions.resume(groupId, memberId, epoch);
  if (session === errorCode.shareSessionLimitReached) {
    // Clients retry at once, so the response waits.
    context.host.timers.after(
      msToMicros(Math.max(0, maxWaitMs)),
      request.guard(() => refuseShareRequest(request, session)),
    );
  } else if (typeof session === 'number') refuseShareRequest(request, session);
  else if (epoch === shareSessionEpoch.close || update(sessions, session, request))
    run(context, request, session);
  else {
    sessions.close(session);
    const message = `A share session may have at most ${maxSharePartitions} partitions.`;
    refuseShareRequest(request, errorCode.invalidRequest, message);
  }
};

function problemOf(request: ShareFetch): string | null {
  const { body } = request;
  if (body.isRenewAck && (body.maxBytes || body.minBytes || body.maxRecords || body.maxWaitMs))
    return 'With IsRenewAck, MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0.';
  if (body.shareAcquireMode < 0 || body.shareAcquireMode > acquireMode.recordLimit)
    return 'ShareAcquireMode must be 0 or 1.';
  const opens = body.shareSessionEpoch === shareSessionEpoch.open;
  return opens && hasAcknowledgements(request)
    ? 'A request that opens a session cannot acknowledge.'
    : null;
}

/** Returns false if the session has grown too large. */
function update(sessions: ShareSessions, session: ShareSession, { body }: ShareFetch): boolean {
  for (const { topicId, partitions } of body.topics) {
    for (const { partitionIndex } of partitions) {
      sessions.add(session, { topicId, partition: partitionIndex });
      if (session.entries.size > maxSharePartitions) return false;
    }
  }
  const forgotten =
    body.shareSessionEpoch === shareSessionEpoch.open ? [] : body.forgottenTopicsData;
  for (const place of placesOf(forgotten)) session.entries.delete(partitionKey(place));
  return true;
}

function run(context: BrokerContext, request: ShareFetch, session: ShareSession): void {
  const closes = request.body.shareSessionEpoch === shareSessionEpoch.close;
  const settings = shareGroupSettings(context.image, context.shares.settings, session.groupId);
  let acknowledged: readonly PartitionCode[] | null = hasAcknowledgements(request) ? null : [];
  let fetched: readonly Fetched[] | null = null;
  const respond = (): void => {
    if (acknowledged === null || fetched === null) return;
    if (closes) context.shares.sessions.close(session);
    const codes = new Map(acknowledged.map((one) => [partitionKey(one), one.code]));
    const empty = acknowledged.map((one) => ({ ...one, ...nothingAcquired(errorCode.none) }));
    const results = new Map([...empty, ...fetched].map((one) => [partitionKey(one), one]));
    request.respond({
      errorCode: errorCode.none,
      acquisitionLockTimeoutMs: settings.lockDurationMs,
      ...shareResponses(context, request.session, [...results.values()], (result) => ({
        acknowledgeErrorCode: codes.get(partitionKey(result)) ?? errorCode.none,
        records: joinBytes(result.batches),
        acquiredRecords: result.ranges,
      })),
    });
  };
  if (acknowledged === null) {
    acknowledgeAll(context, request, session, (codes) => {
      acknowledged = codes;
      respond();
    });
  }
  const onFetched = (results: readonly Fetched[]): void => {
    fetched = results;
    respond();
  };
  if (closes || request.body.isRenewAck) onFetched([]);
  else fetchSession(context, request, session, settings, onFetched);
}

function fetchSession(
  context: BrokerContext,
  request: ShareFetch,
  session: ShareSession,
  settings: ShareGroupSettings,
  done: (results: readonly Fetched[]) => void,
): void {
  const { body } = request;
  const { sessions } = context.shares;
  // Each partition takes its turn to be first, so that a busy one does not starve the others.
  const entries = [...session.entries.values()];
  const turn = session.fetches++ % entries.length;
  const ordered = [...entries.slice(turn), ...entries.slice(0, turn)];
  const maxBytes = Math.min(body.maxBytes, context.config.settings.fetchMaxBytes);
  const work: ShareFetchWork = {
    memberId: session.memberId,
    maxWaitMs: body.maxWaitMs,
    minBytes: Math.min(body.minBytes, maxBytes),
    maxBytes,
    maxRecords: body.maxRecords,
    batchSize: body.batchSize,
    isStrict: body.shareAcquireMode === acquireMode.recordLimit,
    sources: ordered.map(
      (entry) =>
        sharePartitionProblem(context, request.session, entry) || sessions.load(session, entry),
    ),
    settings,
    isWanted: () => sessions.isOpen(session),
    guard: (callback) => request.guard(callback),
  };
  fetchShared(context.host, work, (results) => {
    const listed = ordered.flatMap((entry, at) => {
      const result = results[at]!;
      const hasFailed = result.code !== errorCode.none;
      const isListed = entry.mustReport || hasFailed || result.ranges.length > 0;
      entry.mustReport = hasFailed;
      return isListed ? [{ ...entry, ...result }] : [];
    });
    done(listed);
  });
}

export const servedShareFetch = serve(shareFetchApi, [1, 2], handle);
