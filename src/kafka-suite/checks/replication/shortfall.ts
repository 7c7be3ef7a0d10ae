/** Counts the replicas that have a committed record, and explains those that no longer do. */
import type { LeaderEpoch, NodeId, Offset } from '../../../base/ids.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import type { PartitionLogs } from '../../model/partition-logs.ts';
import { replicaLostWrites, replicaReassigned } from './excuses.ts';

/** The leader of that epoch relies on `needed` of `nodes` to have everything below `offset`. */
export interface Reliance {
  readonly nodes: readonly NodeId[];
  readonly needed: number;
  readonly offset: Offset;
  readonly leaderEpoch: LeaderEpoch;
}

export interface Shortfall {
  /** Unless the shortfall is excused, only the nodes that have no excuse. */
  readonly lacking: readonly NodeId[];
  readonly excusedBy: Excuse | null;
}

/** Null if enough replicas have appended (`end`) or synced (`flushedEnd`) the records. */
export function shortfall(
  logs: PartitionLogs,
  measure: 'end' | 'flushedEnd',
  { nodes, needed, offset, leaderEpoch }: Reliance,
): Shortfall | null {
  let holding = 0;
  for (const node of nodes) if (logs.replica(node)[measure] >= offset) holding++;
  if (holding >= needed) return null;
  const excuseOf = (node: NodeId): Excuse | null => {
    const { endBeforeLoss, flushedBeforeLoss } = logs.replica(node);
    if ((measure === 'end' ? endBeforeLoss : flushedBeforeLoss) >= offset) return replicaLostWrites;
    return logs.givenUp(node, leaderEpoch)[measure] >= offset ? replicaReassigned : null;
  };
  const lacking = nodes.filter((node) => logs.replica(node)[measure] < offset);
  const excuses = lacking.flatMap((node) => excuseOf(node) ?? []);
  if (holding + excuses.length >= needed) return { lacking, excusedBy: excuses[0]! };
  return { lacking: lacking.filter((node) => excuseOf(node) === null), excusedBy: null };
}
