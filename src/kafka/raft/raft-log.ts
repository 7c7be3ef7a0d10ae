/**
 * What the state machine sees of its log: synchronous, and always as it stands after all that was
 * asked before. What is durable is told to the machine separately. `fetch-position.ts` checks
 * positions in it.
 */
import type { LeaderEpoch, Offset } from '../../base/ids.ts';
import type { EpochEnd } from '../log/rules.ts';
import type { LeaderChange } from './control-records.ts';
import type { SnapshotId } from './snapshots/snapshot-format.ts';
import type { SnapshotChunk } from './snapshots/snapshot-store.ts';
import type { VoterSet } from './voters/voter-set.ts';

export interface RaftLog {
  readonly startOffset: Offset;
  /** Epoch of the record before the start; 0 if the log starts at offset 0. */
  readonly startEpoch: LeaderEpoch;
  readonly endOffset: Offset;
  /** Epoch of the last record; `startEpoch` for an empty log. */
  readonly latestEpoch: LeaderEpoch;
  /** End of the largest epoch ≤ `epoch`; { −1, −1 } when the log has none. */
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd;
  /** Whole batches from the one that holds `from`. */
  read(from: Offset, maxBytes: number): Uint8Array;
  /**
   * Batches from the leader, which continue this log; those of an epoch above `maxEpoch` are left
   * out (KAFKA-18723). False where they do not continue it, or are damaged.
   */
  appendAsFollower(records: Uint8Array, maxEpoch: LeaderEpoch): boolean;
  /** The control record that opens a leader's epoch. */
  appendLeaderChange(epoch: LeaderEpoch, change: LeaderChange): void;
  /** The control record of a new voter set, whose `offset` must be the log end. */
  appendVoters(epoch: LeaderEpoch, set: VoterSet): void;
  truncateTo(offset: Offset, highWatermark: Offset): void;
  /** The voters by the last such record in the log, committed or not. */
  readonly voters: VoterSet;
  /** The set before that one; null if there is none, or a snapshot has replaced it. */
  readonly previousVoters: VoterSet | null;
  readonly latestSnapshot: SnapshotId | null;
  /** Null if the snapshot is gone. */
  readSnapshot(id: SnapshotId, position: number, maxBytes: number): SnapshotChunk | null;
  /** Empties the log, which then continues this stored snapshot. */
  restartAt(id: SnapshotId): void;
}
