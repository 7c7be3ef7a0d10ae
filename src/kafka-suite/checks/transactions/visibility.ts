/**
 * Verifies that the last stable offset advances as soon as markers are replicated, and that offsets
 * sent in a transaction take effect only with its commit. It does not verify that the last stable
 * offset stops at an open transaction, which the replication checks do.
 */
import type { NodeId, Offset, Uuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { ClusterLogs, PartitionLogs } from '../../model/partition-logs.ts';
import type { BatchFact, ReplicaLog } from '../../model/replica-log.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { statementEvidence } from '../requests.ts';
import { markerCompacted } from './excuses.ts';
import { lsoAdvances, offsetsWithCommit } from './properties.ts';

export function lastStableOffsets(logs: ClusterLogs, report: Report): Invariant {
  /** The partitions that have markers, by topic id and index. */
  const marked = new Map<Uuid, PartitionLogs[]>();
  return {
    on: {
      'marker-appended'({ observation: { partition, topicId } }) {
        const partitions = marked.get(topicId) ?? [];
        marked.set(topicId, partitions);
        const index = Number(partition.slice(partition.lastIndexOf('-') + 1));
        partitions[index] ??= logs.partition(partition, topicId);
      },
    },
    onResponse: {
      Fetch(response) {
        if (marked.size === 0) return noCase;
        for (const { topicId = '', partitions } of response.answer.responses) {
          for (const { partitionIndex, highWatermark, lastStableOffset = -1 } of partitions) {
            const known = marked.get(topicId)?.[partitionIndex];
            if (known === undefined || lastStableOffset < 0) continue; // no case
            const { partition, transactions, committed } = known;
            if (highWatermark > committed.end) continue; // no case
            if (lastStableOffset >= highWatermark) continue; // holds
            atRisk(lsoAdvances, { partition });
            const expected = transactions.stableAt(highWatermark);
            if (lastStableOffset >= expected) continue; // holds
            const says = { partition, lastStableOffset, highWatermark };
            report(lsoAdvances, {
              ...{ about: { ...says, node: response.node, expected }, partition },
              atUs: response.atUs,
              excusedBy: missedMarker(known, response.node, lastStableOffset)
                ? markerCompacted
                : null,
              evidence: [statementEvidence('Fetch', response, says)],
            });
          }
        }
      },
    },
  };
}

export function transactionalOffsets(logs: ClusterLogs, report: Report): Invariant {
  return {
    on: {
      'offset-committed'(seen) {
        const { coordinator, at, stagedAt = at, group, partition, offset } = seen.observation;
        const log = logs.find(coordinator)?.committed;
        // A loaded offset is shown at the marker by which it took effect.
        if (!log?.batchAt(stagedAt)?.inTransaction) return noCase;
        atRisk(offsetsWithCommit, { partition: coordinator });
        const marker = markerAfter(log, stagedAt);
        if (marker?.inTransaction === 'commit') return holds;
        const outcome = marker === null ? 'open' : 'aborted';
        report(offsetsWithCommit, {
          ...{ about: { group, partition, offset, outcome }, atUs: seen.atUs },
          ...{ partition: coordinator, evidence: [eventEvidence(seen)] },
        });
      },
    },
  };
}

/** The marker that ends the transaction of the record at `offset`; null while it is open. */
export function markerAfter(log: ReplicaLog, offset: Offset): BatchFact | null {
  const { producerId } = log.batchAt(offset)!;
  for (let index = log.indexOf(offset); ; index++) {
    const next = log.batch(index);
    if (next === undefined) return null;
    if (next.producerId === producerId && next.inTransaction !== 'records') return next;
  }
}

function missedMarker(logs: PartitionLogs, node: NodeId, stable: Offset): boolean {
  const { committed, compactedBelow, replicas } = logs;
  if (committed.batchAt(stable)?.inTransaction !== 'records') return false;
  const at = markerAfter(committed, stable)?.baseOffset ?? Infinity;
  return at < compactedBelow && !replicas.get(node)?.batchAt(at)?.inTransaction;
}
