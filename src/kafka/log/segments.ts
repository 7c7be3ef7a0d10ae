/**
 * The segments of one log, oldest first, the last of which grows. Never empty. It knows where
 * offsets stand and moves files; what batches mean is the log's.
 */
import type { Offset, WallMs } from '../../base/ids.ts';
import type { Disk } from '../../host/disk.ts';
import type { TopicSettings } from '../config.ts';
import * as batch from '../records/batch.ts';
import type { AbortedTransaction } from './aborted-transactions.ts';
import type { Durability } from './durability.ts';
import type { EpochCache } from './epoch-cache.ts';
import { offsetFileName } from './names.ts';
import { isFull, longestSegmentMs } from './retention.ts';
import { Segment } from './segment.ts';

const empty = new Uint8Array(0);

export class Segments {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #durability: Durability;
  readonly #generate: (below: number) => number;
  readonly #all: Segment[];
  #active: Segment;
  #changes = 0;

  constructor(
    disk: Disk,
    directory: string,
    durability: Durability,
    found: readonly Segment[],
    generate: (below: number) => number = () => 0,
  ) {
    this.#generate = generate;
    this.#disk = disk;
    this.#directory = directory;
    this.#durability = durability;
    this.#all = [...found];
    this.#active = found[found.length - 1] as Segment;
  }

  get all(): readonly Segment[] {
    return this.#all;
  }

  /** Rises whenever segments are cut or removed: what was begun with them is void. */
  get changes(): number {
    return this.#changes;
  }

  get active(): Segment {
    return this.#active;
  }

  /** Offset of the next record. */
  get endOffset(): Offset {
    return this.#active.endOffset;
  }

  get firstOffset(): Offset {
    return (this.#all[0] as Segment).baseOffset;
  }

  /** Bytes in all segments. */
  get size(): number {
    let size = 0;
    for (const segment of this.#all) size += segment.size;
    return size;
  }

  /** Where the first segment starts whose aborted transactions are yet to be found. */
  get lacksAbortedFrom(): Offset {
    const lacking = this.#all.find(({ lacksAborted }) => lacksAborted);
    return lacking?.baseOffset ?? Number.POSITIVE_INFINITY;
  }

  noteAborted(aborted: AbortedTransaction): void {
    const at = this.#all.findLast(({ baseOffset }) => baseOffset <= aborted.lastOffset);
    at?.index.aborted.add(aborted);
  }

  get hasAborted(): boolean {
    return this.#all.some(({ index }) => !index.aborted.isEmpty);
  }

  /** Aborted transactions that have records in [from, upTo). */
  abortedIn(from: Offset, upTo: Offset): AbortedTransaction[] {
    const found: AbortedTransaction[] = [];
    for (const { endOffset, index } of this.#all) {
      if (endOffset > from && !index.aborted.collect(from, upTo, found)) break;
    }
    return found;
  }

  /** See `Log.read`; `from` is in range and `limit` not above the end. */
  read(
    from: Offset,
    maxBytes: number,
    limit: Offset,
    epochs: EpochCache,
    isSentOnce = false,
  ): Uint8Array {
    if (from >= limit) return empty;
    const segments = this.#all;
    let index = segments.length - 1;
    while (index > 0 && (segments[index] as Segment).baseOffset > from) index -= 1;
    for (; index < segments.length; index++) {
      const segment = segments[index] as Segment;
      if (segment.baseOffset >= limit) break;
      const bytes = segment.read(from, maxBytes, limit, epochs, isSentOnce);
      // Nothing here: `from` was in a gap at this segment's end.
      if (bytes.length > 0 || segment.endOffset >= limit) return bytes;
    }
    return empty;
  }

  /**
   * Position in `records` behind the batches from `start` on that fit into one segment; at least
   * one.
   */
  chunkEnd(records: Uint8Array, start: number, settings: TopicSettings): number {
    if (records.length - start <= settings.segmentBytes) return records.length;
    let end = start + batch.sizeInBytes(records, start);
    while (end < records.length) {
      const next = end + batch.sizeInBytes(records, end);
      if (next - start > settings.segmentBytes) break;
      end = next;
    }
    return end;
  }

  /** Whether the growing segment must be closed before these batches come. */
  isDueToRoll(records: Uint8Array, settings: TopicSettings, nowMs: WallMs): boolean {
    const active = this.#active;
    if (active.size === 0) return false;
    const timestamp = batch.maxTimestamp(records);
    const lastOffset = batch.lastOffset(records);
    return isFull(active, { bytes: records.length, timestamp, lastOffset }, settings, nowMs);
  }

  /** Whole batches that fit, at the end of the growing segment. */
  append(records: Uint8Array, settings: TopicSettings, nowMs: WallMs): void {
    const active = this.#active;
    if (settings.preallocate && active.size === 0) active.preallocate(settings.segmentBytes);
    active.append(records, nowMs);
  }

  /** Closes the growing segment and starts the next at the log's end. */
  roll(settings: TopicSettings, nowMs: WallMs): void {
    this.seal();
    this.#start(this.#active.endOffset, settings, nowMs);
  }

  /** The growing segment ends here: the next flush has its file at its size, and its index. */
  seal(): void {
    const segment = this.#active;
    segment.trim();
    this.#durability.put(segment.fileName('index'), segment.index.encode(segment));
  }

  /**
   * Cuts from the batch that holds `offset` on; `offset` is not below the first segment. What comes
   * then goes into a file of its own: written over the old bytes, it could stand in front of some
   * of them after a power loss that undid the cut, in a log that never was. As it is, either the
   * old log comes back or the new one.
   */
  truncateTo(offset: Offset, settings: TopicSettings, nowMs: WallMs): void {
    this.#changes += 1;
    while (this.#all.length > 1 && this.#active.baseOffset > offset) {
      this.#remove(this.#all.pop() as Segment);
      this.#active = this.#all[this.#all.length - 1] as Segment;
    }
    // Its index file would fit again if as many other bytes came; it must never be believed.
    this.#durability.remove(this.#active.fileName('index'));
    makePlain(this.#active, this.#durability);
    this.#active.truncateTo(offset);
    const { endOffset } = this.#active;
    if (this.#active.size > 0) this.seal();
    else this.#remove(this.#all.pop() as Segment);
    this.#start(endOffset, settings, nowMs);
  }

  startOver(offset: Offset, settings: TopicSettings, nowMs: WallMs): void {
    this.#changes += 1;
    for (const segment of this.#all.splice(0)) this.#remove(segment);
    this.#start(offset, settings, nowMs);
  }

  /** Removes the oldest segments, their files with the next flush; the growing one stays. */
  removeFirst(count: number): void {
    for (const segment of this.#all.splice(0, count)) {
      segment.retire();
      this.#durability.removeLater(segment.fileName('log'));
      this.#durability.removeLater(segment.fileName('index'));
    }
    this.#changes += 1;
  }

  /**
   * Puts a compacted segment, whose file is durable under another name, in the place of those that
   * it stands for. Their files go with the next flush; until its own name is durable they are what
   * a power loss leaves.
   */
  replace(former: readonly Segment[], file: string, compacted: Segment): void {
    const first = this.#all.indexOf(former[0] as Segment);
    const names = new Set([compacted.fileName('log'), compacted.fileName('index')]);
    this.#durability.rename(file, compacted.fileName('log'));
    this.#all.splice(first, former.length, compacted);
    for (const segment of former) {
      segment.retire();
      for (const kind of ['log', 'index'] as const) {
        if (!names.has(segment.fileName(kind)))
          this.#durability.removeLater(segment.fileName(kind));
      }
    }
    this.#durability.put(compacted.fileName('index'), compacted.index.encode(compacted));
  }

  retire(): void {
    for (const segment of this.#all) segment.retire();
  }

  #start(offset: Offset, settings: TopicSettings, nowMs: WallMs): void {
    const interval = settings.indexIntervalBytes;
    // A file of this name can only be one that retention has given up already.
    this.#durability.remove(offsetFileName(offset, 'log'));
    const segment = Segment.open(this.#disk, this.#directory, offset, interval, nowMs);
    this.#durability.entriesChanged();
    const jitterMs = Math.min(settings.segmentJitterMs, longestSegmentMs(settings));
    if (jitterMs > 0) segment.jitterMs = this.#generate(jitterMs);
    this.#all.push(segment);
    this.#active = segment;
  }

  #remove(segment: Segment): void {
    // What it has replaced would else stand for those offsets again.
    if (segment.compactedTo !== null) this.#durability.removeLeavingFrom(segment.baseOffset);
    segment.retire();
    this.#durability.remove(segment.fileName('log'));
    this.#durability.remove(segment.fileName('index'));
  }
}

/** A compacted segment that is cut does not stand for all that its name says. */
export function makePlain(segment: Segment, durability: Durability): void {
  if (segment.compactedTo === null) return;
  const former = segment.fileName('log');
  segment.compactedTo = null;
  durability.rename(former, segment.fileName('log'));
}
