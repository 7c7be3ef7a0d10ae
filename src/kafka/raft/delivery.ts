/**
 * Hands what is committed to the listener: the newest snapshot, then each batch once, in order. It
 * tells it when this node leads: not before all records of earlier epochs have been handed over.
 */
import { type LeaderEpoch, type NodeId, noNode, type Offset, type WallMs } from '../../base/ids.ts';
import { baseOffset, isControl, lastOffset, leaderEpoch, maxTimestamp } from '../records/batch.ts';
import { forEachBatch, readRecords } from '../records/reader.ts';
import type { MetadataLog } from './metadata-log.ts';
import type { SnapshotId } from './snapshots/snapshot-format.ts';

export interface QuorumListener {
  /**
   * Committed batches in log order, each once per incarnation, after any snapshot. The quorum's
   * own control batches come without records, so that `lastOffset` moves on.
   */
  onCommitted(batch: CommittedBatch): void;
  /** Replaces all that was delivered so far: at the start, or after the node fell far behind. */
  onSnapshot(snapshot: CommittedSnapshot): void;
  /** Records that rebuild the state of all that was delivered so far. */
  snapshotRecords(): readonly Uint8Array[];
  /**
   * This node leads and all records of earlier epochs are committed and delivered: it may act as
   * controller.
   */
  onLeading(epoch: LeaderEpoch): void;
  /** It no longer does; uncommitted appends may be lost. */
  onNotLeading(): void;
  /** Who leads, as far as this node knows (−1 unknown). */
  onLeaderChanged(leaderId: NodeId, epoch: LeaderEpoch): void;
}

export interface CommittedBatch {
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  readonly leaderEpoch: LeaderEpoch;
  readonly appendTimeMs: WallMs;
  readonly records: readonly Uint8Array[];
}

export interface CommittedSnapshot extends SnapshotId {
  readonly records: readonly Uint8Array[];
}

const noValues: readonly Uint8Array[] = [];

export class Delivery {
  readonly #listener: QuorumListener;
  readonly #log: MetadataLog;
  #nextOffset: Offset = 0;
  /** Epoch and append time of the record before `nextOffset`. */
  #last = { epoch: 0, timestampMs: 0 };
  #sinceSnapshot = { bytes: 0, firstAppendMs: 0 };
  #leaderId: NodeId = noNode;
  #epoch: LeaderEpoch = -1;
  #leadingEpoch: LeaderEpoch = -1;

  constructor(listener: QuorumListener, log: MetadataLog) {
    this.#listener = listener;
    this.#log = log;
  }

  /** All before it was delivered. */
  get nextOffset(): Offset {
    return this.#nextOffset;
  }

  /** Epoch in which the listener was told that it leads; −1 if it does not. */
  get leadingEpoch(): LeaderEpoch {
    return this.#leadingEpoch;
  }

  /** The batches that were delivered and that no snapshot contains. */
  get sinceSnapshot(): { readonly bytes: number; readonly firstAppendMs: WallMs } {
    return this.#sinceSnapshot;
  }

  /** The position of a snapshot of all that was delivered. Restarts `sinceSnapshot`. */
  beginSnapshot(): SnapshotId & { readonly timestampMs: WallMs } {
    this.#sinceSnapshot.bytes = 0;
    return { endOffset: this.#nextOffset, ...this.#last };
  }

  /** Delivers the newest snapshot if it is ahead. Throws a RefusalError if it is damaged. */
  loadSnapshot(): void {
    const latest = this.#log.latestSnapshot;
    if (latest === null || latest.endOffset <= this.#nextOffset) return;
    const { endOffset, epoch } = latest;
    const { timestampMs, values } = this.#log.contentOf(latest);
    this.#nextOffset = endOffset;
    this.#last = { epoch, timestampMs };
    this.#sinceSnapshot.bytes = 0;
    this.#listener.onSnapshot({ endOffset, epoch, records: values });
  }

  committed(highWatermark: Offset): void {
    this.loadSnapshot();
    while (this.#nextOffset < highWatermark) {
      const before = this.#nextOffset;
      forEachBatch(this.#log.readCommitted(before, highWatermark), (bytes, position, end) => {
        if (baseOffset(bytes, position) < this.#nextOffset) return;
        this.#nextOffset = lastOffset(bytes, position) + 1;
        const batch = committedBatch(bytes, position);
        this.#last = { epoch: batch.leaderEpoch, timestampMs: batch.appendTimeMs };
        if (this.#sinceSnapshot.bytes === 0) this.#sinceSnapshot.firstAppendMs = batch.appendTimeMs;
        this.#sinceSnapshot.bytes += end - position;
        this.#listener.onCommitted(batch);
      });
      if (this.#nextOffset === before) return;
    }
  }

  leading(epoch: LeaderEpoch): void {
    if (this.#leadingEpoch === epoch) return;
    this.#leadingEpoch = epoch;
    this.#listener.onLeading(epoch);
  }

  /** An election changed what is known: `leaderId` leads in `epoch`, −1 nobody. */
  leaderChanged(leaderId: NodeId, epoch: LeaderEpoch, leadsHere: boolean): void {
    if (this.#leadingEpoch >= 0 && (!leadsHere || this.#leadingEpoch !== epoch)) {
      this.#leadingEpoch = -1;
      this.#listener.onNotLeading();
    }
    if (leaderId === this.#leaderId && epoch === this.#epoch) return;
    this.#leaderId = leaderId;
    this.#epoch = epoch;
    this.#listener.onLeaderChanged(leaderId, epoch);
  }
}

function committedBatch(bytes: Uint8Array, position: number): CommittedBatch {
  const records = isControl(bytes, position)
    ? noValues
    : readRecords(bytes, position).map((record) => record.value ?? new Uint8Array(0));
  return {
    baseOffset: baseOffset(bytes, position),
    lastOffset: lastOffset(bytes, position),
    leaderEpoch: leaderEpoch(bytes, position),
    appendTimeMs: maxTimestamp(bytes, position),
    records,
  };
}
