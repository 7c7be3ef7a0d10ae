/**
 * The metadata log on disk, as the state machine sees it, with what the driver needs beside:
 * appending data, reading what is committed, and knowing how far a flush under way will reach. It
 * follows the voters' records in the log, so that truncating one brings back the one before.
 *
 * Invariant: the log starts at offset 0 or at the end of its oldest snapshot.
 */
import type { LeaderEpoch, Offset, WallMs } from '../../base/ids.ts';
import { mark } from '../../base/mark.ts';
import type { Voter } from '../config.ts';
import type { Log } from '../log/log.ts';
import type { EpochEnd } from '../log/rules.ts';
import { KafkaError } from '../protocol/errors.ts';
import { baseOffset, isControl, lastOffset } from '../records/batch.ts';
import { buildBatch } from '../records/builder.ts';
import { forEachBatch, readRecords } from '../records/reader.ts';
import { RefusalError } from '../refusal.ts';
import {
  type ControlRecord,
  controlBatch,
  type LeaderChange,
  leaderChangeRecord,
  readVoters,
  votersRecords,
} from './control-records.ts';
import type { RaftLog } from './raft-log.ts';
import {
  type SnapshotContent,
  type SnapshotId,
  snapshotFileName,
} from './snapshots/snapshot-format.ts';
import type { SnapshotChunk, SnapshotStore } from './snapshots/snapshot-store.ts';
import { configuredVoters, type VoterSet } from './voters/voter-set.ts';

/** Kafka's limit of a raft batch and of a raft fetch. */
export const maxBatchBytes = 8 * 1024 * 1024;

export interface MetadataLogOptions {
  /** It must continue the snapshots; see `openMetadataLog`. */
  readonly log: Log;
  readonly snapshots: SnapshotStore;
  readonly configuredVoters: readonly Voter[];
  readonly listenerName: string;
  readonly wallMs: () => WallMs;
}

export class MetadataLog implements RaftLog {
  readonly snapshots: SnapshotStore;
  readonly #log: Log;
  readonly #options: MetadataLogOptions;
  /** Oldest first. The first comes from a snapshot or from the configuration. */
  #votersHistory: VoterSet[] = [];
  /** What is appended at or above it was not there when the flush under way began. */
  #flushReaches: Offset;

  constructor(options: MetadataLogOptions) {
    const { log, snapshots } = options;
    this.snapshots = snapshots;
    this.#log = log;
    this.#options = options;
    this.#flushReaches = log.logEndOffset;
    this.#resetVoters(snapshots.latest);
    let from = snapshots.latest?.endOffset ?? 0;
    while (from < log.logEndOffset) {
      const records = this.read(from, maxBatchBytes);
      const next = this.#noteVoters(records);
      if (next <= from) break;
      from = next;
    }
  }

  get startOffset(): Offset {
    return this.#log.logStartOffset;
  }

  get startEpoch(): LeaderEpoch {
    return this.startOffset === 0 ? 0 : (this.snapshots.all[0] as SnapshotId).epoch;
  }

  get endOffset(): Offset {
    return this.#log.logEndOffset;
  }

  get latestEpoch(): LeaderEpoch {
    return Math.max(this.startEpoch, this.#log.latestEpoch);
  }

  get latestSnapshot(): SnapshotId | null {
    return this.snapshots.latest;
  }

  /** Bytes in all segments. */
  get size(): number {
    return this.#log.size;
  }

  get recoveryPoint(): Offset {
    return Math.min(this.#log.recoveryPoint, this.#log.logEndOffset);
  }

  get voters(): VoterSet {
    return this.#votersHistory.at(-1) as VoterSet;
  }

  get previousVoters(): VoterSet | null {
    return this.#votersHistory.at(-2) ?? null;
  }

  /** The set of the last record below `offset`, which must not lie below the newest snapshot. */
  votersBelow(offset: Offset): VoterSet {
    return this.#votersHistory.findLast((set) => set.offset < offset) as VoterSet;
  }

  /** What a snapshot that ends at `offset` must say about the voters. */
  controlRecordsBelow(offset: Offset): ControlRecord[] {
    const set = this.votersBelow(offset);
    return set.offset < 0 ? [] : votersRecords(set, set.isDynamic, this.#options.listenerName);
  }

  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd {
    const end = this.#log.endOffsetForEpoch(epoch);
    const { startOffset, startEpoch } = this;
    if (startOffset === 0 || end.endOffset > startOffset || epoch < startEpoch) return end;
    return { leaderEpoch: startEpoch, endOffset: startOffset };
  }

  read(from: Offset, maxBytes: number): Uint8Array {
    return this.#log.read(from, maxBytes, this.#log.logEndOffset);
  }

  readCommitted(from: Offset, highWatermark: Offset): Uint8Array {
    return this.#log.read(from, maxBatchBytes, highWatermark);
  }

  readSnapshot(id: SnapshotId, position: number, maxBytes: number): SnapshotChunk | null {
    return this.snapshots.chunk(id, position, maxBytes);
  }

  /** Throws a RefusalError if the file was damaged after it had been verified. */
  contentOf(id: SnapshotId): SnapshotContent {
    const content = this.snapshots.read(id);
    if (content !== null) return content;
    throw new RefusalError(`${this.#log.directory}/${snapshotFileName(id)} is damaged`);
  }

  /** One batch of this leader; the offset of its first record. */
  append(epoch: LeaderEpoch, values: readonly Uint8Array[]): Offset {
    const timestamp = this.#options.wallMs();
    const records = values.map((value) => ({ timestamp, key: null, value, headers: [] }));
    return this.#log.append(buildBatch({ records, leaderEpoch: epoch }), epoch).baseOffset;
  }

  appendLeaderChange(epoch: LeaderEpoch, change: LeaderChange): void {
    this.#appendControl(epoch, [leaderChangeRecord(change)]);
  }

  appendVoters(epoch: LeaderEpoch, set: VoterSet): void {
    const isFirstChange = set.isDynamic && !this.voters.isDynamic;
    this.#appendControl(epoch, votersRecords(set, isFirstChange, this.#options.listenerName));
    this.#votersHistory.push(set);
  }

  appendAsFollower(records: Uint8Array, maxEpoch: LeaderEpoch): boolean {
    try {
      this.#log.appendAsFollower(records, maxEpoch);
      this.#noteVoters(records);
      return true;
    } catch (error) {
      if (error instanceof KafkaError) return false;
      throw error;
    }
  }

  truncateTo(offset: Offset, highWatermark: Offset): void {
    this.#log.truncateTo(offset, highWatermark);
    this.#flushReaches = Math.min(this.#flushReaches, offset);
    while (this.#votersHistory.length > 1 && this.voters.offset >= offset) {
      mark('voter-change-truncated');
      this.#votersHistory.pop();
    }
  }

  restartAt(id: SnapshotId): void {
    this.#resetVoters(id);
    this.#log.truncateFullyAndStartAt(id.endOffset);
    this.snapshots.removeBefore(id);
    this.#flushReaches = Math.min(this.#flushReaches, id.endOffset);
  }

  /** Deletes the older snapshots, and the segments that lie wholly below this one. */
  deleteBefore(id: SnapshotId): void {
    this.#log.advanceLogStart(id.endOffset);
    this.#log.deleteOldSegments(id.endOffset);
    this.snapshots.removeBefore(id);
  }

  /** One at a time: what it makes durable is `flushReaches`, to be asked when it counts. */
  async flush(): Promise<void> {
    this.#flushReaches = this.#log.logEndOffset;
    await this.#log.flush();
  }

  /** A flush that the state machine is not told of. */
  sync(): Promise<void> {
    return this.#log.flush();
  }

  /** What the last flush covers of the log as it is now: less where that has been cut since. */
  get flushReaches(): Offset {
    return this.#flushReaches;
  }

  close(): Promise<void> {
    return this.#log.close();
  }

  #appendControl(epoch: LeaderEpoch, records: readonly ControlRecord[]): void {
    this.#log.append(controlBatch(records, epoch, this.#options.wallMs()), epoch);
  }

  #resetVoters(snapshot: SnapshotId | null): void {
    const configured = configuredVoters(this.#options.configuredVoters);
    const stored =
      snapshot && readVoters(this.contentOf(snapshot).control, configured, snapshot.endOffset - 1);
    this.#votersHistory = [stored ?? configured];
  }

  /** Returns the offset behind the last batch. */
  #noteVoters(records: Uint8Array): Offset {
    let next: Offset = -1;
    forEachBatch(records, (bytes, position) => {
      const offset = baseOffset(bytes, position);
      next = lastOffset(bytes, position) + 1;
      if (!isControl(bytes, position) || offset <= this.voters.offset) return;
      // A follower leaves out what is of a later epoch than its leader's (KAFKA-18723).
      if (offset >= this.#log.logEndOffset) return;
      const set = readVoters(readRecords(bytes, position), this.voters, offset);
      if (set !== null) this.#votersHistory.push(set);
    });
    return next;
  }
}
