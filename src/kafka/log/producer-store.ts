/**
 * The producer state of a log with its snapshots, so that reopening or truncating does not read
 * the whole log again, and a producer is known for longer than its records are kept. One is taken
 * when a segment is closed and when the log is; the files are written by the next flush. A
 * snapshot is the state below its offset. Damaged ones are passed over, and so is one of records
 * that are not there any more: the log was cut, and the removal of the file was lost. It has the
 * epoch of the record before it, and where two logs have that in common, they have all before it
 * in common.
 */
import type { Offset, WallMs } from '../../base/ids.ts';
import { type Disk, DiskError } from '../../host/disk.ts';
import { baseOffset, lastOffset, verifyBatch } from '../records/batch.ts';
import { decodeCheckpoint, encodeCheckpoint, type Row, readFile } from './checkpoint.ts';
import type { Durability } from './durability.ts';
import type { EpochCache } from './epoch-cache.ts';
import { offsetFileName } from './names.ts';
import type { Producers } from './producers.ts';
import type { Segment } from './segment.ts';
import type { Segments } from './segments.ts';

interface Files {
  readonly disk: Disk;
  readonly directory: string;
  readonly durability: Durability;
  readonly epochs: EpochCache;
  /** Offsets of the snapshots that were found, rising. */
  readonly snapshots: readonly Offset[];
}

/** A damaged batch could add a producer that never existed, or hide the end of a transaction. */
export class DamagedReplay extends DiskError {}

export class ProducerStore {
  readonly producers: Producers;
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #durability: Durability;
  readonly #epochs: EpochCache;
  /** Rising. */
  #offsets: Offset[];
  /** The snapshot from which the state was restored last; 0: none. */
  #restoredFrom: Offset = 0;

  constructor(producers: Producers, { disk, directory, durability, epochs, snapshots }: Files) {
    this.producers = producers;
    this.#disk = disk;
    this.#directory = directory;
    this.#durability = durability;
    this.#epochs = epochs;
    this.#offsets = [...snapshots];
  }

  /** Takes a snapshot at the log's end; of older ones those that a truncation may need are kept. */
  takeSnapshot({ all, endOffset }: Segments): void {
    const rows = [[this.#epochs.epochAt(endOffset - 1)], ...this.producers.toRows()];
    this.#durability.put(offsetFileName(endOffset, 'snapshot'), encodeCheckpoint(rows));
    if (this.#offsets.at(-1) !== endOffset) this.#offsets.push(endOffset);
    this.dropBelow((all[Math.max(0, all.length - 2)] as Segment).baseOffset);
  }

  dropBelow(offset: Offset): void {
    this.#keep((kept) => kept >= offset);
  }

  /**
   * Others are of a log that was cut, or given up for one that starts later: what its producers
   * wrote in between is not known here.
   */
  keepWithin({ firstOffset, endOffset }: Segments): void {
    this.#keep((kept) => kept >= firstOffset && kept <= endOffset);
  }

  /** Snapshots above `offset` tell of records that are gone. */
  dropAbove(offset: Offset): void {
    this.#keep((kept) => kept <= offset);
  }

  clear(): void {
    this.producers.clear();
    this.#restoredFrom = 0;
    this.dropAbove(-1);
  }

  /** Goes back to the state at the end of a log that was cut. */
  afterCut(segments: Segments, nowMs: WallMs): void {
    this.dropAbove(segments.endOffset);
    // To know nobody now is not enough: a cut may take the marker of one who has expired since.
    const knewNobodyThere =
      !this.producers.hasKnownAnybody && segments.endOffset >= this.#restoredFrom;
    if (!knewNobodyThere) this.restore(segments, nowMs);
  }

  /**
   * Brings the producers to the state at the log's end: newest snapshot, then the batches behind
   * it. Throws DamagedReplay.
   */
  restore(segments: Segments, nowMs: WallMs): void {
    const from = this.#loadNewest(nowMs, segments.lacksAbortedFrom);
    this.#restoredFrom = from;
    for (const segment of segments.all) {
      if (segment.endOffset <= from) continue;
      let next = Math.max(from, segment.baseOffset);
      segment.scan(segment.positionOf(from), (bytes, position) => {
        if (verifyBatch(bytes, position) !== null || baseOffset(bytes, position) > next)
          return false;
        next = lastOffset(bytes, position) + 1;
        this.producers.record(bytes, position, nowMs);
        return true;
      });
      if (next < segment.endOffset)
        throw new DamagedReplay(
          'EIO',
          this.#path(segment.fileName('log')),
          'replay damaged segment',
        );
      if (segment.lacksAborted) this.#keepAborted(segment, segments);
    }
  }

  /** The index file that was made when the segment was read knows nothing of them yet. */
  #keepAborted(segment: Segment, { active }: Segments): void {
    segment.lacksAborted = false;
    if (segment === active) return;
    this.#durability.put(segment.fileName('index'), segment.index.encode(segment));
  }

  /** Not above `upTo`. */
  #loadNewest(nowMs: WallMs, upTo: Offset): Offset {
    for (const offset of this.#offsets.toReversed()) {
      if (offset > upTo) continue;
      const name = offsetFileName(offset, 'snapshot');
      const bytes = this.#durability.pending(name) ?? readFile(this.#disk, this.#path(name));
      const [head, ...rows] = (bytes === null ? null : decodeCheckpoint(bytes)) ?? [];
      if (this.#isOfThisLog(offset, head) && this.producers.load(rows, offset, nowMs))
        return offset;
      this.#keep((kept) => kept !== offset);
    }
    this.producers.clear();
    return 0;
  }

  #isOfThisLog(offset: Offset, head: Row | undefined): boolean {
    if (head?.length !== 1) return false;
    const epoch = this.#epochs.epochAt(offset - 1);
    // Nothing is known of what was deleted; it was committed, and so is the same in all logs.
    return epoch < 0 || epoch === head[0];
  }

  #keep(isKept: (offset: Offset) => boolean): void {
    for (const offset of this.#offsets) {
      if (!isKept(offset)) this.#durability.remove(offsetFileName(offset, 'snapshot'));
    }
    this.#offsets = this.#offsets.filter(isKept);
  }

  #path(name: string): string {
    return `${this.#directory}/${name}`;
  }
}
