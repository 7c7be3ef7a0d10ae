/**
 * One file of a log: whole batches one behind another, from `baseOffset` on. The file may be longer
 * than `size`, by what was preallocated or a failed write left behind; nothing behind `size` is
 * ever read.
 *
 * Offsets rise through the file and stay below `endOffset`; between batches there may be gaps.
 */
import { assert } from '../../base/assert.ts';
import type { Offset, WallMs } from '../../base/ids.ts';
import { type Disk, DiskError, type DiskFile } from '../../host/disk.ts';
import { errorCode, KafkaError } from '../protocol/errors.ts';
import * as batch from '../records/batch.ts';
import { type EpochCache, noEpochs } from './epoch-cache.ts';
import { segmentFileName } from './names.ts';
import { RecentBatches } from './recent-batches.ts';
import type { LogRules } from './rules.ts';
import { type SegmentSummary, SparseIndex } from './sparse-index.ts';

const scanBytes = 262_144;
const lookUpBytes = 16_384;
const empty = new Uint8Array(0);

export class Segment implements SegmentSummary {
  readonly baseOffset: Offset;
  /** Where it ends if it was compacted and not cut since; else null. */
  compactedTo: Offset | null = null;
  readonly createdMs: WallMs;
  /** So much earlier than others it is closed for its age. */
  jitterMs = 0;
  readonly index = new SparseIndex();
  readonly #file: DiskFile;
  readonly #indexIntervalBytes: number;
  readonly #recent = new RecentBatches();
  size = 0;
  endOffset: Offset;
  maxTimestamp: WallMs = -1;
  firstTimestamp: WallMs = -1;
  /** When something was appended last; before that, when this process opened the segment. */
  modifiedMs: WallMs;
  /** It was read anew and has markers: its aborted transactions are yet to be found. */
  lacksAborted = false;
  #changes = 0;
  #syncedChanges = 0;
  #runningSyncs = 0;
  #isRetired = false;
  #isPreallocated = false;

  private constructor(file: DiskFile, baseOffset: Offset, interval: number, createdMs: WallMs) {
    this.#file = file;
    this.baseOffset = baseOffset;
    this.endOffset = baseOffset;
    this.#indexIntervalBytes = interval;
    this.createdMs = createdMs;
    this.modifiedMs = createdMs;
  }

  /**
   * Opens the segment's file, creating it where it is missing. What it holds is the caller's to
   * `scan`.
   */
  static open(
    disk: Disk,
    directory: string,
    baseOffset: Offset,
    indexIntervalBytes: number,
    nowMs: WallMs,
    compactedTo: Offset | null = null,
  ): Segment {
    const name = segmentFileName(baseOffset, compactedTo, 'log');
    const file = disk.open(`${directory}/${name}`, true);
    const segment = new Segment(file, baseOffset, indexIntervalBytes, nowMs);
    segment.compactedTo = compactedTo;
    return segment;
  }

  /** An empty segment in a file that has no segment's name yet. */
  static begin(
    file: DiskFile,
    baseOffset: Offset,
    indexIntervalBytes: number,
    nowMs: WallMs,
  ): Segment {
    return new Segment(file, baseOffset, indexIntervalBytes, nowMs);
  }

  fileName(kind: 'log' | 'index'): string {
    return segmentFileName(this.baseOffset, this.compactedTo, kind);
  }

  /** Length of the file, which may hold more than the segment. */
  get fileSize(): number {
    return this.#file.size();
  }

  /** True where bytes were written, cut or found that no sync has covered. */
  get isDirty(): boolean {
    return this.#syncedChanges < this.#changes;
  }

  get isRetired(): boolean {
    return this.#isRetired;
  }

  /** Extends the file with zeros, which appends overwrite. After a crash recovery cuts the rest. */
  preallocate(bytes: number): void {
    this.#file.truncate(bytes);
    this.#isPreallocated = true;
  }

  /** Gives back what was preallocated and not used. */
  trim(): void {
    if (!this.#isPreallocated) return;
    this.#file.truncate(this.size);
    this.#isPreallocated = false;
    this.#changes += 1;
  }

  /** Appends whole batches, already verified, with offsets at or above `endOffset`. */
  append(bytes: Uint8Array, nowMs: WallMs): void {
    this.#file.write(this.size, bytes);
    this.modifiedMs = nowMs;
    this.#changes += 1;
    let position = 0;
    while (position < bytes.length) {
      this.note(bytes, position);
      position += batch.sizeInBytes(bytes, position);
    }
  }

  /** Takes in the batch at `position` of `bytes`, which stands at the end of the segment. */
  note(bytes: Uint8Array, position: number): void {
    const baseOffset = batch.baseOffset(bytes, position);
    const lastOffset = batch.lastOffset(bytes, position);
    const timestamp = batch.newestTimestamp(bytes, position);
    assert(baseOffset >= this.endOffset, 'offsets rise through a segment');
    if (this.size - this.index.lastPosition >= this.#indexIntervalBytes) {
      this.index.add(baseOffset, this.size, this.maxTimestamp);
    }
    this.#recent.add(baseOffset, lastOffset, this.size);
    if (this.size === 0) this.firstTimestamp = timestamp;
    if (timestamp > this.maxTimestamp) this.maxTimestamp = timestamp;
    this.size += batch.sizeInBytes(bytes, position);
    this.endOffset = lastOffset + 1;
  }

  /**
   * Reads the file from its start, up to the first batch that is damaged or that `accepts` refuses,
   * and cuts what is left, after `beforeCut` was told. True if the file was whole.
   */
  recover(
    rules: LogRules,
    accepts: (bytes: Uint8Array, position: number) => boolean,
    beforeCut: (file: DiskFile) => void,
  ): boolean {
    const fileSize = this.fileSize;
    this.#changes += 1;
    const visit = (bytes: Uint8Array, position: number): boolean => {
      if (batch.verifyBatch(bytes, position) !== null || !accepts(bytes, position)) return false;
      this.note(bytes, position);
      if (batch.isControl(bytes, position) && batch.hasProducerId(bytes, position)) {
        this.lacksAborted = true;
      }
      return true;
    };
    this.scan(0, visit, scanBytes, fileSize);
    this.size = rules.recoveredSize(this.size, fileSize);
    if (this.size === fileSize) return true;
    beforeCut(this.#file);
    this.#file.truncate(this.size);
    return false;
  }

  /** Whether the batches behind the last index entry are whole and end where they should. */
  hasSoundEnd(): boolean {
    let endOffset = this.baseOffset;
    const stop = this.scan(this.index.lastPosition, (bytes, position) => {
      endOffset = batch.lastOffset(bytes, position) + 1;
      return batch.verifyBatch(bytes, position) === null;
    });
    return stop === this.size && endOffset === this.endOffset;
  }

  /** Forgets what was restored; the file is untouched. */
  forget(): void {
    this.index.clear();
    this.size = 0;
    this.endOffset = this.baseOffset;
    this.maxTimestamp = -1;
    this.firstTimestamp = -1;
  }

  /** Takes over what a valid index file says, instead of reading the segment. */
  restore(indexFile: Uint8Array): boolean {
    const summary = this.index.load(indexFile, this.fileSize);
    if (summary === null || summary.endOffset < this.baseOffset) {
      this.index.clear();
      return false;
    }
    this.size = summary.size;
    this.endOffset = summary.endOffset;
    this.maxTimestamp = summary.maxTimestamp;
    this.firstTimestamp = summary.firstTimestamp;
    return true;
  }

  /**
   * Whole batches from the one that holds `from` (or the next, if `from` is in a gap) and that end
   * below `upTo`: at most `maxBytes` of them, but at least one. Empty where there is none.
   */
  read(
    from: Offset,
    maxBytes: number,
    upTo: Offset,
    epochs: EpochCache,
    isSentOnce = false,
  ): Uint8Array {
    const limit = upTo >= this.endOffset ? this.size : this.#recent.find(upTo, this.size);
    const recent = this.#recent.find(from, this.size);
    const start = recent >= 0 ? recent : this.positionOf(from);
    const length = Math.max(0, (limit >= 0 ? limit : this.size) - start);
    const piece =
      length === 0 ? empty : this.#file.read(start, Math.min(maxBytes, length), isSentOnce);
    const bytes = limit >= 0 && length <= maxBytes ? piece : this.#wholeBatches(piece, start, upTo);
    if (bytes.length === 0 && from < this.endOffset) this.#expectSound(from, start);
    return this.#asPlaced(from, start, bytes, epochs);
  }

  /** A damaged header may say that its batch ends anywhere: readers would take that for the end. */
  #expectSound(from: Offset, start: number): void {
    const whole = this.#readBatch(start);
    if (whole === null || !this.#holds(from, whole) || !batch.hasValidCrc(whole, 0))
      throw damaged(this.#file.path, start);
  }

  /**
   * A disk may have written other batches here, whose checksums are right, or have changed an
   * epoch, which no checksum covers: whoever is handed that would pass over what should be here.
   * The first batch holds `from`, each other one follows on the one before.
   */
  #asPlaced(from: Offset, start: number, bytes: Uint8Array, epochs: EpochCache): Uint8Array {
    let offset = -1;
    let span = noEpochs;
    for (let position = 0; position < bytes.length;) {
      const isThere =
        position === 0 ? this.#holds(from, bytes) : batch.isAt(bytes, position, offset);
      if (!isThere) throw damaged(this.#file.path, start + position);
      if (position === 0) offset = batch.baseOffset(bytes);
      if (offset >= span.end) span = epochs.spanAt(offset);
      if (span.epoch >= 0 && batch.leaderEpoch(bytes, position) !== span.epoch)
        throw damaged(this.#file.path, start + position);
      offset += batch.lastOffsetDelta(bytes, position) + 1;
      position += batch.sizeInBytes(bytes, position);
    }
    return bytes;
  }

  #holds(from: Offset, bytes: Uint8Array): boolean {
    if (batch.verifyHeader(bytes, 0, bytes.length) !== null) return false;
    const isFirst = from < this.baseOffset || batch.baseOffset(bytes) <= from;
    return isFirst && batch.lastOffset(bytes) >= from;
  }

  /** Of the first batch that ends at or above `offset`, or of damage before it; else `size`. */
  positionOf(offset: Offset): number {
    return this.#locate(offset).position;
  }

  #locate(offset: Offset): { readonly position: number; readonly isDamaged: boolean } {
    const known = offset >= this.endOffset ? this.size : this.#recent.find(offset, this.size);
    if (known >= 0) return { position: known, isDamaged: false };
    let isFound = false;
    const isBelow = (bytes: Uint8Array, position: number): boolean => {
      isFound = batch.lastOffset(bytes, position) >= offset;
      return !isFound;
    };
    const position = this.scan(this.index.positionOf(offset), isBelow, lookUpBytes);
    return { position, isDamaged: !isFound };
  }

  /** Like `scan`, but throws KafkaError CORRUPT_MESSAGE at a damaged header. */
  search(start: number, visit: (bytes: Uint8Array, position: number) => boolean): void {
    let continues = true;
    const stop = this.scan(start, (bytes, position) => {
      continues = visit(bytes, position);
      return continues;
    });
    if (continues && stop < this.size) throw damaged(this.#file.path, stop);
  }

  /** Cuts `bytes`, read at `start`, behind the last whole batch that ends below `upTo`. */
  #wholeBatches(bytes: Uint8Array, start: number, upTo: Offset): Uint8Array {
    let position = 0;
    for (;;) {
      const problem = batch.verifyHeader(bytes, position, bytes.length);
      if (problem === 'partial') break;
      if (problem !== null) throw damaged(this.#file.path, start + position);
      if (batch.lastOffset(bytes, position) >= upTo) return bytes.subarray(0, position);
      position += batch.sizeInBytes(bytes, position);
    }
    if (position > 0) return bytes.subarray(0, position);
    const whole = this.#readBatch(start);
    return whole !== null && batch.lastOffset(whole, 0) < upTo ? whole : empty;
  }

  #readBatch(position: number): Uint8Array | null {
    if (position >= this.size) return null;
    const header = this.#file.read(position, batch.batchHeaderSize);
    if (header.length < batch.batchHeaderSize) throw damaged(this.#file.path, position);
    const size = batch.sizeInBytes(header, 0);
    const whole = this.#file.read(position, size);
    if (batch.verifyHeader(whole, 0, whole.length) !== null) {
      throw damaged(this.#file.path, position);
    }
    return whole;
  }

  /**
   * Calls `visit` for every batch from the one at `start` on, with bytes that hold it, its position
   * in them and its position in the segment, until `visit` says no. Stops in front of anything that
   * is not a whole batch; returns the position where it stopped.
   */
  scan(
    start: number,
    visit: (bytes: Uint8Array, position: number, at: number) => boolean,
    chunkBytes = scanBytes,
    end = this.size,
  ): number {
    let at = start;
    let wanted = chunkBytes;
    while (at < end) {
      const length = Math.min(wanted, end - at);
      const bytes = this.#file.read(at, length);
      let position = 0;
      let problem: batch.BatchProblem | null = null;
      while (position < bytes.length && problem === null) {
        problem = batch.verifyHeader(bytes, position, bytes.length);
        if (problem !== null) break;
        if (!visit(bytes, position, at + position)) return at + position;
        position += batch.sizeInBytes(bytes, position);
      }
      at += position;
      if (problem !== null && problem !== 'partial') return at;
      if (position > 0) wanted = chunkBytes;
      else {
        // A batch larger than the chunk, or one that the file does not hold whole.
        const header = this.#file.read(at, batch.batchHeaderSize);
        if (header.length < batch.batchHeaderSize) return at;
        wanted = batch.sizeInBytes(header, 0);
        if (wanted <= length || wanted > end - at) return at;
      }
    }
    return at;
  }

  /**
   * Cuts the batch that holds `offset` and all behind it. The segment then ends right behind its
   * last batch, which may be below `offset`.
   */
  truncateTo(offset: Offset): void {
    const { position, isDamaged } = this.#locate(offset);
    this.#file.truncate(position);
    this.#changes += 1;
    this.#recent.truncate(position);
    this.index.truncate(position);
    this.index.aborted.truncate(offset);
    this.size = position;
    this.endOffset = this.baseOffset;
    this.maxTimestamp = this.index.lastMaxTimestamp;
    if (position === 0) this.firstTimestamp = -1;
    const scanned = this.scan(this.index.lastPosition, (bytes, at) => {
      this.maxTimestamp = Math.max(this.maxTimestamp, batch.newestTimestamp(bytes, at));
      this.endOffset = batch.lastOffset(bytes, at) + 1;
      return true;
    });
    // The log must fail, or its replica would stay in the ISR without the records after the damage.
    if (scanned < position || (isDamaged && this.endOffset < offset))
      throw new DiskError('EIO', this.#file.path, 'truncate damaged segment');
  }

  /** Resolves once all that was written before the call is durable. */
  async sync(): Promise<void> {
    const changes = this.#changes;
    this.#runningSyncs += 1;
    try {
      await this.#file.sync();
      if (changes > this.#syncedChanges) this.#syncedChanges = changes;
    } catch (error) {
      if (!this.#isRetired) throw error;
    } finally {
      this.#runningSyncs -= 1;
      if (this.#isRetired && this.#runningSyncs === 0) this.#file.close();
    }
  }

  /** Gives up the file's handle, once no sync needs it any more. */
  retire(): void {
    this.#isRetired = true;
    if (this.#runningSyncs === 0) this.#file.close();
  }
}

function damaged(path: string, position: number): KafkaError {
  return new KafkaError(errorCode.corruptMessage, `${path} is damaged at ${position}`);
}
