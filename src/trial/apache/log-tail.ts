/** Follows one replica of a real node through its segment files, and reports what changes. */

import { getOrCreate } from '../../base/collections.ts';
import type { NodeId, Offset, Uuid } from '../../base/ids.ts';
import { zeroUuid } from '../../base/ids.ts';
import type { LogKnowledge, Observe, ProducerHeader } from '../../kafka/observation.ts';
import * as batch from '../../kafka/records/batch.ts';
import { partInTransaction, readEndMarker } from '../../kafka/records/control.ts';
import { type BatchFact, sameBatch } from '../../kafka-suite/model/replica-log.ts';
import type { LogFiles } from '../run/distribution.ts';
import { isWhole, segmentPath, segmentsIn } from './segment-files.ts';

export interface StoredBatch extends BatchFact {
  readonly bytes: Uint8Array;
  /** The base offset of its segment, and its place there. */
  readonly segment: Offset;
  readonly position: number;
}

export interface Replica {
  readonly node: NodeId;
  readonly topicId: Uuid;
  readonly partition: string;
}

const noKnowledge = { epochs: [], firstOpen: -1, aborted: [], forgetsUntilMs: -1 };

export class LogTail {
  /** In offset order. Those that retention or compaction has removed stay. */
  readonly batches: StoredBatch[] = [];
  /** By producer id, the offset after its last marker. */
  readonly markedEnds = new Map<number, Offset>();
  readonly #replica: Replica;
  readonly folder: string;
  readonly #files: LogFiles;
  readonly #observe: Observe;
  #start: Offset = 0;
  /** By the checksum of its first batch, the high watermark of a response to this follower. */
  readonly #offers = new Map<number, Offset>();
  /** The follower's own is no lower. */
  #highWatermark: Offset = 0;
  /** The base offset of a compacted segment, until it has replaced the old ones. */
  #swapped: Offset | undefined;
  /** Compaction has rewritten the files below this offset. */
  #compactedTo: Offset = 0;

  constructor(replica: Replica, folder: string, files: LogFiles, observe: Observe) {
    this.#replica = replica;
    this.folder = folder;
    this.#files = files;
    this.#observe = observe;
  }

  get end(): Offset {
    return Math.max(this.#start, (this.batches.at(-1)?.lastOffset ?? -1) + 1);
  }

  /** The end of what it has in common with `other`. Equal epochs at an offset imply equal logs. */
  commonEnd(other: LogTail): Offset {
    let [own, its] = [this.batches.length - 1, other.batches.length - 1];
    while (own >= 0 && its >= 0) {
      const [a, b] = [this.batches[own]!, other.batches[its]!];
      if (sameBatch(a, b)) return a.lastOffset + 1;
      if (a.baseOffset >= b.baseOffset) own--;
      else its--;
    }
    return 0;
  }

  poll(): void {
    const { bases: segments, swapped } = segmentsIn(this.#files, this.folder);
    if (swapped !== undefined) return void this.#beginSwap(swapped);
    if (segments.length === 0) return;
    this.#endSwap(segments);
    this.moveStart(segments[0]!);
    const first = Math.max(segments[0]!, this.#compactedTo);
    const before = this.batches.length;
    let unread: Uint8Array | null = null;
    while (unread === null && (this.batches.at(-1)?.segment ?? -1) >= first) {
      const last = this.batches.at(-1)!;
      const bytes = this.#read(last.segment, last.position);
      // After a truncation, that place can be in the middle of another batch.
      const isSame = last.bytes
        .subarray(0, batch.batchHeaderSize)
        .every((byte, at) => byte === bytes[at]);
      if (isSame && isWhole(bytes, 0)) unread = bytes;
      else this.batches.pop();
    }
    if (this.batches.length < before) {
      const truncated = {
        to: this.end,
        highWatermark: this.#highWatermark,
        knowledge: this.#knowledge(),
      };
      this.#highWatermark = Math.min(this.#highWatermark, this.end);
      this.#observe({ kind: 'log-truncated', ...this.#replica, ...truncated });
    }
    const last = unread === null ? undefined : this.batches.at(-1)!;
    if (last) this.#take(unread!, last.segment, last.position);
    let previous = last?.segment;
    for (const segment of segments.filter((one) => one > (last?.segment ?? first - 1))) {
      // In real time, the previous segment may have grown since it was read.
      if (previous !== undefined && segment > this.end)
        this.#take(this.#read(previous, 0), previous, 0);
      previous = segment;
      const count = this.batches.length;
      this.#take(this.#read(segment, 0), segment, 0);
      if (count > 0 && this.batches.length > count)
        this.#observe({ kind: 'segment-rolled', ...this.#replica, baseOffset: segment });
    }
  }

  #beginSwap(base: Offset): void {
    if (this.#swapped === base) return;
    this.#swapped = base;
    this.#observe({ kind: 'log-compacting', ...this.#replica, to: this.end });
  }

  #endSwap(segments: readonly Offset[]): void {
    const from = this.#swapped;
    if (from === undefined) return;
    this.#swapped = undefined;
    const to = segments.find((base) => base > from) ?? this.end;
    this.#compactedTo = Math.max(this.#compactedTo, to);
    this.#observe({ kind: 'log-compacted', ...this.#replica, from, to, nowMs: -1 });
  }

  /**
   * After a loss, it keeps what the node's recovery will keep: all before the first damaged batch.
   * The node learns of the loss only when it opens the log again.
   */
  dropDamaged(): void {
    const segments = new Map<Offset, Uint8Array>();
    // The cleaner syncs what it writes, and never touches the last segment.
    const { bases, swapped = this.#swapped } = segmentsIn(this.#files, this.folder);
    // The first segment can hold batches below the log's start.
    const start = Math.min(this.#start, bases[0] ?? Infinity);
    const first = Math.max(start, swapped === undefined ? this.#compactedTo : bases.at(-1)!);
    const damaged = this.batches.findIndex(({ segment, position, bytes, lastOffset }) => {
      const stored = getOrCreate(segments, segment, () => this.#read(segment, 0));
      return lastOffset >= first && bytes.some((byte, at) => byte !== stored[position + at]);
    });
    if (damaged >= 0) this.batches.length = damaged;
  }

  reopen(): void {
    this.dropDamaged();
    this.#highWatermark = 0;
    const opened = {
      start: this.#start,
      end: this.end,
      clean: false,
      knowledge: this.#knowledge(),
    };
    this.#observe({ kind: 'log-opened', ...this.#replica, ...opened });
  }

  /** A leader has sent these records. If the follower appends them, it has read that response. */
  offered(records: Uint8Array | null | undefined, highWatermark: Offset): void {
    if (records && isWhole(records, 0) && !this.#offers.has(batch.crc(records)))
      this.#offers.set(batch.crc(records), highWatermark);
  }

  moveStart(start: Offset): void {
    if (start <= this.#start) return;
    this.#start = start;
    this.#observe({ kind: 'log-start-moved', ...this.#replica, start, nowMs: -1 });
  }

  /** `all` was read at `position`. A batch at its end may be only partly written. */
  #take(all: Uint8Array, segment: Offset, position: number): void {
    for (let at = 0; isWhole(all, at); at += batch.sizeInBytes(all, at)) {
      const bytes = all.subarray(at, at + batch.sizeInBytes(all, at));
      const fact = factOf(bytes);
      if (fact.baseOffset <= (this.batches.at(-1)?.lastOffset ?? -1)) continue;
      if (!batch.hasValidCrc(bytes, 0)) return;
      this.batches.push({ ...fact, bytes, segment, position: position + at });
      const inTransaction = partInTransaction(bytes, 0);
      const producer = {
        producerId: batch.producerId(bytes),
        producerEpoch: batch.producerEpoch(bytes),
      };
      const appended = {
        ...this.#replica,
        ...fact,
        ...(inTransaction && { inTransaction, ...producer }),
        ...(producer.producerId >= 0 && { producer: { ...producer, ...sequencesOf(bytes) } }),
      };
      this.#observe({ kind: 'batch-appended', ...appended });
      this.#follow(fact);
      if (inTransaction !== 'commit' && inTransaction !== 'abort') continue;
      this.markedEnds.set(producer.producerId, this.end);
      this.#observe({
        kind: 'marker-appended',
        ...this.#replica,
        ...producer,
        offset: fact.baseOffset,
        outcome: inTransaction,
        coordinatorEpoch: readEndMarker(bytes, 0)!.coordinatorEpoch,
      });
    }
  }

  /** The producers that the node must know, by its log. */
  #knowledge(): LogKnowledge {
    const producers = new Map<number, LogKnowledge['producers'][number]>();
    for (const { bytes } of this.batches) {
      const [producerId, producerEpoch] = [batch.producerId(bytes), batch.producerEpoch(bytes)];
      const keepsSequence =
        batch.isControl(bytes) && producers.get(producerId)?.producerEpoch === producerEpoch;
      const { lastSequence } = sequencesOf(bytes);
      if (producerId >= 0 && !keepsSequence)
        producers.set(producerId, { producerId, producerEpoch, lastSequence, remembered: 0 });
    }
    return { ...noKnowledge, producers: [...producers.values()] };
  }

  #follow({ crc, leaderEpoch }: Pick<BatchFact, 'crc' | 'leaderEpoch'>): void {
    const highWatermark = Math.min(this.#offers.get(crc) ?? 0, this.end);
    this.#offers.delete(crc);
    if (highWatermark <= this.#highWatermark) return;
    this.#highWatermark = highWatermark;
    const moved = { node: this.#replica.node, role: 'follower', highWatermark } as const;
    if (this.#replica.topicId === zeroUuid)
      this.#observe({ kind: 'quorum-high-watermark', ...moved, epoch: leaderEpoch });
    else this.#observe({ kind: 'high-watermark', ...this.#replica, ...moved, leaderEpoch });
  }

  #read(segment: Offset, position: number): Uint8Array {
    return this.#files.read(segmentPath(this.folder, segment), position);
  }
}

const factOf = (
  bytes: Uint8Array,
): Pick<BatchFact, 'baseOffset' | 'lastOffset' | 'leaderEpoch' | 'crc'> => ({
  baseOffset: batch.baseOffset(bytes),
  lastOffset: batch.lastOffset(bytes),
  leaderEpoch: batch.leaderEpoch(bytes),
  crc: batch.crc(bytes),
});

const sequencesOf = (bytes: Uint8Array): Omit<ProducerHeader, 'producerId' | 'producerEpoch'> => ({
  firstSequence: batch.baseSequence(bytes),
  lastSequence: batch.isControl(bytes) ? -1 : batch.lastSequence(bytes),
  maxTimestamp: batch.maxTimestamp(bytes),
});
