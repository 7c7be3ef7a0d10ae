/** When a waiting request could have been answered, checked by its response. */
import type { Micros, NodeId } from '../../../base/ids.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import type { produceApi } from '../../../kafka/protocol/apis/00-produce.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import * as batch from '../../../kafka/records/batch.ts';
import type { Moment } from '../../model/node-time.ts';
import type { OffsetTimes, ReplicaTimes } from '../../model/offset-times.ts';
import { logReplacedMeanwhile } from '../delivery/excuses.ts';
import { replicaOf } from '../replication/responses.ts';
import type { Statement } from '../requests.ts';
import { fetchSizeUnknown, followerThrottled } from './excuses.ts';

/** By `at`, the request had what it waited for. */
export interface Ready {
  readonly at: Moment;
  readonly partition: string;
  readonly isFlush?: boolean;
  /** Why the request may have had to wait for longer. */
  readonly excuse?: Excuse;
}

const readCommitted = 1;

/**
 * The first returned batch ends the wait, or the last change if the fetch has a `minBytes`. Records
 * that a throttle may have held back from a follower do not end it.
 */
export function fetchReady(
  times: OffsetTimes,
  { node, request, answer }: Statement<typeof fetchApi>,
  isThrottled: (partition: string, follower: NodeId) => boolean,
): Ready | null {
  const { minBytes, isolationLevel } = request;
  const isFollower = replicaOf(request) >= 0;
  let ready: Ready | null = null;
  let throttled: Ready | null = null;
  let isSizeKnown = true;
  let bytes = 0;
  for (const { topicId, topic, partitions } of answer.responses) {
    for (const {
      partitionIndex,
      errorCode: code,
      records,
      preferredReadReplica = -1,
    } of partitions) {
      // Only the first batch may exceed the limits. An error or a redirect changes which one it is.
      const isSkipped = code !== errorCode.none || preferredReadReplica >= 0;
      if (minBytes > 1 && isSkipped) isSizeKnown = false;
      if (records == null || records.length < batch.batchHeaderSize) continue; // no case
      const replica = times.find(node, topicId, topic, partitionIndex);
      if (replica === undefined) return null;
      // After a compaction, the response does not show how many bytes were there before it.
      if (minBytes > 1 && replica.wasCompacted) isSizeKnown = false;
      const timeline = isFollower ? replica.end : replica.highWatermark;
      // The last stable offset is not known here. It moves only when something else changes.
      const isStable = !isFollower && isolationLevel === readCommitted && replica.hasTransactions;
      const offset = minBytes > 1 ? lastOffsetOf(records) : batch.lastOffset(records, 0);
      const passed = timeline.passed(offset);
      if (passed === undefined) return null;
      const at =
        (isStable || minBytes > 1) && replica.changed.atUs > passed.atUs ? replica.changed : passed;
      if (isFollower && isThrottled(replica.logs.plainName, replicaOf(request))) {
        throttled ??= { at, partition: replica.logs.partition, excuse: followerThrottled };
        continue; // no case
      }
      bytes += records.length;
      if (ready === null || at.atUs > ready.at.atUs === minBytes > 1)
        ready = { at, partition: replica.logs.partition };
    }
  }
  if (ready === null || bytes < minBytes) return throttled;
  return isSizeKnown ? ready : { ...ready, excuse: fetchSizeUnknown };
}

/** Of the last batch that has a complete header. */
function lastOffsetOf(records: Uint8Array): number {
  let last = -1;
  for (let at = 0; at + batch.batchHeaderSize <= records.length;) {
    last = Math.max(last, batch.lastOffset(records, at));
    at += Math.max(batch.batchHeaderSize, batch.sizeInBytes(records, at));
  }
  return last;
}

/** The last commit or flush ends the wait. */
export function produceReady(
  times: OffsetTimes,
  { node, request, answer }: Statement<typeof produceApi>,
  sinceUs: Micros,
): Ready | null {
  let ready: Ready | null = null;
  let wasTruncated = false;
  for (const { topicId, name, partitionResponses } of answer.responses) {
    for (const { index, errorCode: code, baseOffset } of partitionResponses) {
      const replica = times.find(node, topicId, name, index);
      const at =
        replica && (request.acks === 1 ? flushedAt : committedAt)(replica, node, code, baseOffset);
      if (replica === undefined || at === undefined) return null;
      // After a truncation, the log may no longer contain the records that timed out.
      wasTruncated ||= code !== errorCode.none && replica.truncatedUs >= sinceUs;
      if (ready === null || at.atUs > ready.at.atUs)
        ready = { at, partition: replica.logs.partition, isFlush: request.acks === 1 };
    }
  }
  return ready && wasTruncated ? { ...ready, excuse: logReplacedMeanwhile } : ready;
}

function committedAt(
  { highWatermark, logs }: ReplicaTimes,
  node: NodeId,
  code: number,
  baseOffset: number,
): Moment | undefined {
  if (code === errorCode.none) return highWatermark.passed(baseOffset);
  // A timeout has no offset, but the records are committed if the whole log is.
  if (code !== errorCode.requestTimedOut) return undefined;
  return highWatermark.passed((logs.replicas.get(node)?.end ?? Infinity) - 1);
}

/** Several flushes can cover a batch, so the last one counts. */
function flushedAt(
  { flushed, logs }: ReplicaTimes,
  node: NodeId,
  code: number,
): Moment | undefined {
  if (code === errorCode.none) return flushed;
  const log = logs.replicas.get(node);
  const isAllFlushed = log !== undefined && log.leadsIn >= 0 && log.flushedEnd >= log.end;
  return code === errorCode.requestTimedOut && isAllFlushed ? flushed : undefined;
}
