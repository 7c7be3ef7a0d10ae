/**
 * Verifies that the last stable offset advances as soon as markers are replicated, and that offsets
 * sent in a transaction take effect only with its commit. It does not verify that the last stable
 * offset stops at an open transaction, which the replication checks do.
 */
import type { Offset, Uuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { ClusterLogs, PartitionLogs } from '../../model/partition-logs.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { Invariant, Report } from '../contract.ts';
import { seenEvidence } from '../evidence.ts';
import { statementEvidence } from '../requests.ts';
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
        if (marked.size === 0) return;
        for (const { topicId = '', partitions } of response.answer.responses) {
          for (const { partitionIndex, highWatermark, lastStableOffset = -1 } of partitions) {
            const known = marked.get(topicId)?.[partitionIndex];
            if (known === undefined || lastStableOffset < 0) continue;
            const { partition, transactions, committed } = known;
            if (lastStableOffset >= highWatermark || highWatermark > committed.end) continue;
            atRisk(lsoAdvances, { partition });
            const expected = transactions.stableAt(highWatermark);
            if (lastStableOffset >= expected) continue;
            const says = { partition, lastStableOffset, highWatermark };
            report(lsoAdvances, {
              ...{ about: { ...says, node: response.node, expected }, partition },
              atUs: response.atUs,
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
        if (log?.batchAt(stagedAt)?.inTransaction !== 'records') return;
        atRisk(offsetsWithCommit, { partition: coordinator });
        const outcome = outcomeAt(log, stagedAt);
        if (outcome === 'committed') return;
        report(offsetsWithCommit, {
          ...{ about: { group, partition, offset, outcome }, atUs: seen.atUs },
          ...{ partition: coordinator, evidence: [seenEvidence(seen)] },
        });
      },
    },
  };
}

/** The outcome of the transaction that wrote the record at `offset`. */
function outcomeAt(log: ReplicaLog, offset: Offset): 'committed' | 'aborted' | 'open' {
  const { producerId } = log.batchAt(offset)!;
  for (let index = log.indexOf(offset); ; index++) {
    const next = log.batch(index);
    if (next === undefined) return 'open';
    if (next.producerId !== producerId) continue;
    if (next.inTransaction === 'commit') return 'committed';
    if (next.inTransaction === 'abort') return 'aborted';
  }
}
