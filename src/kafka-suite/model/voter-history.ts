/**
 * The voter changes that leaders have appended, and which of them each node's log holds. A node's
 * own opinion of the voters is not used, so a node that misses a change or keeps a truncated one
 * breaks the checks of elections and commits.
 */
import type { NodeId } from '../../base/ids.ts';
import type { PartitionLogs } from './partition-logs.ts';
import type { ReplicaLog } from './replica-log.ts';
import type { SeenOf } from './seen.ts';

export type AppendedChange = SeenOf<'voters-appended'>['observation'];

export class VoterHistory {
  readonly #metadata: () => PartitionLogs;
  readonly #changes: AppendedChange[] = [];

  constructor(metadata: () => PartitionLogs) {
    this.#metadata = metadata;
  }

  appended(change: AppendedChange): void {
    this.#changes.push(change);
  }

  get committed(): readonly AppendedChange[] {
    return this.#changes.filter((change) => this.isCommitted(change));
  }

  isCommitted(change: AppendedChange): boolean {
    return holds(this.#metadata().committed, change);
  }

  /** The newest change below `offset` in the node's log or snapshot. */
  lastOf(node: NodeId, offset = Number.POSITIVE_INFINITY): AppendedChange | undefined {
    return this.#changes.findLast((change) => {
      if (change.offset >= offset) return false;
      const replica = this.#metadata().replica(node);
      return change.offset < replica.start ? this.isCommitted(change) : holds(replica, change);
    });
  }

  /** The voters by the node's log. `configured` applies until it holds a change. */
  of(node: NodeId, configured: readonly NodeId[]): readonly NodeId[] {
    return this.lastOf(node)?.voters ?? configured;
  }
}

const holds = (log: ReplicaLog, { offset, epoch }: AppendedChange): boolean =>
  log.batchAt(offset)?.leaderEpoch === epoch;
