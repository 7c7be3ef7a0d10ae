/**
 * Verifies that some running replica holds each acknowledged record at the end. It does not verify
 * that consumers can read it, which `losses.ts` does.
 */
import type { Micros, NodeId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { History, Send } from '../../history/history.ts';
import type { ClusterLogs, PartitionLogs } from '../../model/partition-logs.ts';
import type { Report } from '../contract.ts';
import { batchEvidence, sendEvidence } from '../evidence.ts';
import { recordRemoved, topicDeleted } from './excuses.ts';
import { ackedNotLost, lostWrite, unseen } from './properties.ts';

/** As many as a reader takes in. */
const mostReplicas = 3;

/**
 * `acked-not-lost`: at the end some live replica holds each acknowledged record, as it was
 * committed.
 */
export function checkSurvival(
  history: History,
  logs: ClusterLogs,
  isLive: (node: NodeId) => boolean,
  endUs: number,
  report: Report,
): void {
  for (const send of history.sends) {
    if (send.outcome !== 'ok' || send.offset < 0) continue; // no case
    const partition = send.partition!;
    const known = logs.find(partition);
    if (known !== undefined && survives(known, send, isLive)) continue; // holds
    const isRemoved = send.offset < (known?.deletedBelow ?? 0) || known?.keys.isGone(send.offset);
    const removal = isRemoved ? recordRemoved : null;
    const committed = known?.committed.batchAt(send.offset) ?? null;
    const replicas = [...(known?.replicas.values() ?? [])].filter(({ node }) => isLive(node));
    report(ackedNotLost, {
      about: { partition, offset: send.offset, acks: String(send.acks) },
      atUs: endUs,
      partition,
      producer: send.producer,
      excusedBy: logs.incarnations.isDeleted(partition) ? topicDeleted : removal,
      evidence: [
        sendEvidence(send),
        ...(committed === null ? [] : [batchEvidence(null, committed)]),
        ...replicas
          .slice(0, mostReplicas)
          .map((replica) => batchEvidence(replica.node, replica.batchAt(send.offset) ?? null)),
      ],
    });
  }
}

/** Whoever held an acknowledged record when a fault hit may have lost it. */
export function putAtRisk(
  { sends }: History,
  logs: ClusterLogs,
  affectedUntil: ReadonlyMap<NodeId, Micros>,
): void {
  const lastOf = new Map<string, Micros>();
  const previousTarget = (partition: string): Micros => {
    const nodes = [...(logs.find(partition)?.replicas.keys() ?? [])];
    return Math.max(-1, ...nodes.map((node) => affectedUntil.get(node) ?? -1));
  };
  for (const { outcome, offset, partition, producer, completedUs } of sends) {
    if (outcome !== 'ok' || offset < 0 || logs.incarnations.isDeleted(partition!)) {
      continue; // no case
    }
    const last = lastOf.get(partition!) ?? previousTarget(partition!);
    lastOf.set(partition!, last);
    if (last <= completedUs) continue; // no case
    for (const property of [ackedNotLost, lostWrite, unseen])
      atRisk(property, { partition: partition!, producer });
  }
}

function survives(
  partition: PartitionLogs,
  send: Send,
  isLive: (node: NodeId) => boolean,
): boolean {
  const committed = partition.committed.batchAt(send.offset);
  for (const replica of partition.replicas.values()) {
    if (!isLive(replica.node)) continue; // no case
    const stands =
      committed === undefined || send.offset < partition.compactedBelow
        ? replica.batchAt(send.offset) !== undefined
        : replica.holds(committed);
    if (stands) return true;
  }
  return false;
}
