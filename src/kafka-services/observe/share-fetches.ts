/** Records what a share consumer acquires as deliveries, and its acknowledgements as commits. */

import type { shareFetchApi } from '../../kafka/protocol/apis/78-share-fetch.ts';
import type { RequestOf, ResponseOf } from '../../kafka/protocol/schema.ts';
import { rangeOf } from './fetches.ts';
import { type Acknowledgement, type CommitEvent, isFinal } from './observed.ts';
import type { Position } from './process-state.ts';
import type { ClientRequest, Recorder, RequestHandlers } from './recorder.ts';
import type { ShareGroups } from './share-groups.ts';

/** What ShareFetch and ShareAcknowledge have in common. */
export type ShareRequest = Pick<RequestOf<typeof shareFetchApi>, 'groupId' | 'topics'>;
type ShareResponse = ResponseOf<typeof shareFetchApi>;
type Batches = ShareRequest['topics'][number]['partitions'][number]['acknowledgementBatches'];

/** By its code. 0 is a gap, which has no record. */
const types = [undefined, 'accept', 'release', 'reject', 'renew'] as const;

/** A batch has one type for all of its offsets, or one for each. */
function rangesOf(batches: Batches): (Acknowledgement & { to: number })[] {
  const ranges: ReturnType<typeof rangesOf> = [];
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    for (const [nth, code] of acknowledgeTypes.entries()) {
      const [type, from, last] = [types[code], firstOffset + nth, ranges.at(-1)];
      const to = (acknowledgeTypes.length === 1 ? lastOffset : from) + 1;
      if (last?.to === from && last.type === type) last.to = to;
      else if (type !== undefined) ranges.push({ type, from, to });
    }
  }
  return ranges;
}

export function observeShareFetches(recorder: Recorder, shares: ShareGroups): RequestHandlers {
  const awaitingResponse = new WeakMap<ShareRequest, CommitEvent[]>();

  function onRequest({ origin, body, service }: ClientRequest<ShareRequest>): void {
    const events: CommitEvent[] = [];
    awaitingResponse.set(body, events);
    for (const topic of body.topics) {
      for (const { partitionIndex, acknowledgementBatches } of topic.partitions) {
        const share = shares.of(body.groupId ?? '', recorder.partitionOf(topic, partitionIndex));
        share.fetcher = service ?? share.fetcher;
        service?.shares.add(share);
        for (const { to, ...acknowledgement } of rangesOf(acknowledgementBatches)) {
          const event: CommitEvent = {
            is: 'commit',
            ...origin,
            group: share.group,
            topic: recorder.topicOf(topic),
            partition: share.partition,
            offset: to,
            acknowledgement,
            transactionalId: null,
            outcome: 'unknown',
            error: null,
            respondedUs: -1,
          };
          events.push(event);
          recorder.add(event);
          if (isFinal(event)) share.acknowledged(event);
        }
      }
    }
  }

  function complete(
    { body, isClosed }: ClientRequest<ShareRequest>,
    { errorCode, responses }: ShareResponse,
    field: 'errorCode' | 'acknowledgeErrorCode' = 'errorCode',
  ): void {
    const codes = new Map<string, number>();
    for (const topic of responses)
      for (const one of topic.partitions)
        codes.set(recorder.partitionOf(topic, one.partitionIndex), one[field]);
    for (const event of awaitingResponse.get(body) ?? [])
      recorder.complete(event, errorCode || (codes.get(event.partition) ?? 0), isClosed);
  }

  function onFetched(request: ClientRequest<ShareRequest>, response: ShareResponse): void {
    complete(request, response, 'acknowledgeErrorCode');
    const { origin, service, body, isClosed } = request;
    const [{ machine, incarnation, atUs }, group] = [origin, body.groupId ?? ''];
    const reads = (partition: string): void => {
      const known = service?.positions.get(partition) ?? new Map<string, Position>();
      service?.positions.set(partition, known.set(group, { offset: -1, atUs }));
    };
    // The load starts once there are positions. A partition skips what precedes its start.
    const { assigned = [] } = service?.groups.get(group) ?? {};
    if (assigned.every((one) => shares.of(group, one).hasStarted)) assigned.forEach(reads);
    for (const topic of response.responses) {
      for (const { partitionIndex, records, acquiredRecords = [] } of topic.partitions) {
        const partition = recorder.partitionOf(topic, partitionIndex);
        for (const batch of acquiredRecords) {
          shares.of(group, partition).acquired(origin, batch, shares.deliveryLimit(group));
          if (isClosed || !records) continue;
          const [from, to] = [batch.firstOffset, batch.lastOffset + 1];
          const { count } = rangeOf(records, from, to);
          recorder.add({
            is: 'delivery',
            machine,
            incarnation,
            atUs,
            topic: recorder.topicOf(topic),
            partition,
            from,
            to,
            count,
            group,
            deliveryCount: batch.deliveryCount,
          });
          reads(partition);
          if (service !== undefined && count > 0) service.deliveredUs = atUs;
        }
      }
    }
  }

  return {
    onRequest: { ShareFetch: onRequest, ShareAcknowledge: onRequest },
    onResponse: { ShareFetch: onFetched, ShareAcknowledge: complete },
  };
}
