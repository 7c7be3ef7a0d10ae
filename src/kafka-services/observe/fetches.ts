/** Records which offsets clients fetch, and which records they are delivered. */

import type { Offset } from '../../base/ids.ts';
import type { FetchRequest, FetchResponse } from '../../kafka/protocol/apis/01-fetch.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import { baseOffset, isControl, lastOffset, recordCount } from '../../kafka/records/batch.ts';
import { forEachBatch } from '../../kafka/records/reader.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { Position } from './process-state.ts';
import type { ReadSpans } from './read-spans.ts';
import type { ClientRequest, Recorder, RequestHandlers } from './recorder.ts';

/** Positions are tracked only if `hasServices`: most fetches of a trial are replication. */
export function observeFetches(
  recorder: Recorder,
  spans: ReadSpans,
  hasServices: boolean,
): RequestHandlers {
  function onRequest({ body, origin, peer, service }: ClientRequest<FetchRequest>): void {
    if (service === undefined) return;
    for (const { topic: name, topicId, partitions } of body.topics) {
      for (const { partition: index, fetchOffset: offset } of partitions) {
        const partition = recorder.partitionOf({ name, topicId }, index);
        if (!service.assignedNumbers.has(index)) service.fetchedUnassigned.add(topicOf(partition));
        const byConnection = service.positions.get(partition) ?? new Map<string, Position>();
        service.positions.set(partition, byConnection.set(peer, { offset, atUs: origin.atUs }));
        spans.fetched(service, partition, offset);
      }
    }
  }

  function onResponse(request: ClientRequest<FetchRequest>, response: FetchResponse): void {
    const { origin, service, peer, isClosed } = request;
    if (isClosed) return;
    for (const { topic: name, topicId, partitions } of response.responses) {
      for (const { partitionIndex, records, errorCode: code } of partitions) {
        const isOutOfRange = code === errorCode.offsetOutOfRange;
        if (!isOutOfRange && !records?.length) continue;
        const reference = { name, topicId };
        const partition = recorder.partitionOf(reference, partitionIndex);
        const asked = service?.positions.get(partition)?.get(peer)?.offset ?? 0;
        if (isOutOfRange) {
          if (service !== undefined) spans.rejected(service, partition, asked);
          continue;
        }
        const { from, to, count } = rangeOf(records!, asked);
        if (to <= from) continue;
        if (service !== undefined) spans.delivered(service, partition, asked, { from, to });
        const { machine, incarnation, atUs } = origin;
        const topic = recorder.topicOf(reference);
        recorder.add({
          is: 'delivery',
          machine,
          incarnation,
          atUs,
          topic,
          partition,
          from,
          to,
          count,
        });
        if (service !== undefined && count > 0) service.deliveredUs = atUs;
      }
    }
  }

  return { onRequest: hasServices ? { Fetch: onRequest } : {}, onResponse: { Fetch: onResponse } };
}

/** A response starts with a whole batch, which may begin below the offset that was asked for. */
export function rangeOf(
  records: Uint8Array,
  asked: Offset,
  end: Offset = Infinity,
): { from: Offset; to: Offset; count: number } {
  const range = { from: -1, to: -1, count: 0 };
  try {
    forEachBatch(records, (bytes, position) => {
      const first = Math.max(baseOffset(bytes, position), asked);
      if (range.from < 0) range.from = first;
      range.to = Math.min(lastOffset(bytes, position) + 1, end);
      if (!isControl(bytes, position))
        range.count += Math.max(0, Math.min(recordCount(bytes, position), range.to - first));
    });
  } catch {
    // A damaged disk can yield a corrupt batch. The client gets only the batches before it.
  }
  return range;
}
