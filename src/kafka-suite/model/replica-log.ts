/**
 * The log of one replica as its observations tell it: batches in offset order. `matchedEnd` is how
 * far it has been compared with the committed log; what is compared once is not compared again
 * unless it was cut off.
 */
import type { LeaderEpoch, NodeId, Offset, ProducerId, WallMs } from '../../base/ids.ts';
import type { TopicSettings } from '../../kafka/config.ts';
import type { ProducerHeader } from '../../kafka/observation.ts';
import type { PartInTransaction } from '../../kafka/records/control.ts';
import { plainNameOf } from './incarnations.ts';
import type { ClusterEvent } from './seen.ts';
import type { DiskPast, OffsetRange, Place, Storage, StoredLog } from './stored/storage.ts';

export interface BatchFact {
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  readonly leaderEpoch: LeaderEpoch;
  readonly crc: number;
  /** Known at least where it is of a transaction. */
  readonly producerId?: ProducerId;
  readonly inTransaction?: PartInTransaction | null;
  readonly producer?: ProducerHeader | undefined;
}

/** What a log held when its last process ended, and what has befallen its disk since. */
export interface FormerLog {
  readonly start: Offset;
  readonly end: Offset;
  readonly flushedEnd: Offset;
  readonly highWatermark: Offset;
  /** In offset order. */
  readonly batches: readonly BatchFact[];
  /** What was not synced may be gone; otherwise the page cache has survived. */
  readonly hasLost: boolean;
}

/** What stood in a directory when its replica went from there. */
interface LeftLog {
  readonly batches: readonly BatchFact[];
  readonly isDamaged: boolean;
}

const newDisk: DiskPast = { losses: 0, damages: 0, replacements: 0 };

export class ReplicaLog {
  readonly node: NodeId;
  /** `orders-0`, or `orders-0#2` of the second topic of that name. */
  readonly partition: string;
  start: Offset = 0;
  end: Offset = 0;
  highWatermark: Offset = 0;
  matchedEnd: Offset = 0;
  /** The epoch in which it last reported a high watermark as leader; −1 when it is none. */
  leadingEpoch: LeaderEpoch = -1;
  /**
   * The end it had before a recovery cut it short; it is not held to that until it is back there.
   */
  endBeforeLoss: Offset = 0;
  /** The highest end that it has had. */
  highestEnd: Offset = 0;
  /** The highest end that it has had while `flush.messages` was not 1. */
  lazyEnd: Offset = 0;
  /** How far a compaction of it has reached. */
  compactedTo: Offset = 0;
  /** All below it was synced here. */
  flushedEnd: Offset = 0;
  /** What it was before a recovery cut it short, until it is back there. */
  flushedBeforeLoss: Offset = 0;
  /** What the newest durable checkpoint has, or where the log was cut below that since. */
  storedHighWatermark: Offset = 0;
  /** Where it was cut below its high watermark, until a checkpoint that knows of it is told of. */
  #cutUnstored: Offset = Number.POSITIVE_INFINITY;
  /** That this was written last, or that the log was opened since; null before the first. */
  checkpoint: ClusterEvent | null = null;
  /** Of the last opening; null before the first. */
  former: FormerLog | null = null;
  /** It was opened as its last process had closed it. */
  openedClean = true;
  /** The disk may hold anything: it was spoilt since it was new. */
  isDamaged = false;
  /** By which its log works; null until it has said. */
  settings: TopicSettings | null = null;
  /** What is appended from here on has come under them. */
  settingsFrom: Offset = 0;
  /** Which process of its node opened it last. */
  boot = 0;
  /** Producers that were last active by then may have been forgotten. */
  forgetsUntilMs: WallMs = -1;
  /** Whom it copies from, and in which leader epoch; −1 where it copies from nobody. */
  leader: NodeId = -1;
  copiesIn: LeaderEpoch = -1;
  /** The leader epoch in which it leads; −1 where it does not. */
  leadsIn: LeaderEpoch = -1;
  /** The leader epoch in its node's metadata, which changes just before its role does. */
  metadataEpoch: LeaderEpoch = -1;
  /** It led in this epoch, and has lost nothing since: first such epoch, −1 where there is none. */
  wholeSince: LeaderEpoch = -1;
  /** The lowest batch that the last cut took away; null where it took none. */
  lastCut: BatchFact | null = null;
  /** What its files held when it was opened last; null where that is not known. */
  stored: StoredLog | null = null;
  #past: DiskPast = newDisk;
  /** Its files are gone: those that come in their place are as good as on a new disk. */
  #isGone = true;
  #place: Place | null = null;
  /** Those that it has left, of which the files will not tell by themselves how they came back. */
  readonly #left = new Map<Place, LeftLog>();
  #batches: BatchFact[] = [];
  /** Cut off, and may come back until the cut is durable. */
  #cut: BatchFact[] = [];
  /** All above may be gone: a cut to here was begun, and the disk failed. */
  #mayEndAt: Offset = Number.POSITIVE_INFINITY;

  constructor(node: NodeId, partition: string) {
    this.node = node;
    this.partition = partition;
  }

  /** True while the replica is behind where it once was because its machine lost writes. */
  get recovering(): boolean {
    return this.end < this.endBeforeLoss;
  }

  append(batch: BatchFact): void {
    // A cut that met damage has not told how far it came.
    const isCutUntold = this.#mayEndAt < this.end && batch.baseOffset < this.end;
    if (isCutUntold) this.truncate(batch.baseOffset);
    this.#batches.push(batch);
    this.end = batch.lastOffset + 1;
    this.highestEnd = Math.max(this.highestEnd, this.end);
    if (this.settings?.flushMessages !== 1) this.lazyEnd = this.highestEnd;
    if (!this.recovering) this.endBeforeLoss = 0;
  }

  /**
   * A checkpoint is durable. A cut below the high watermark writes one at once; those that are told
   * of before were taken earlier, and it may have replaced them already.
   */
  storeHighWatermark(highWatermark: Offset): void {
    this.storedHighWatermark = Math.min(highWatermark, this.#cutUnstored);
    if (highWatermark <= this.#cutUnstored) this.#cutUnstored = Number.POSITIVE_INFINITY;
  }

  truncate(to: Offset): void {
    if (to < this.highWatermark) this.#cutUnstored = Math.min(this.#cutUnstored, to);
    this.lastCut = null;
    this.wholeSince = -1;
    while (this.#batches.length > 0 && this.#batches.at(-1)!.lastOffset >= to) {
      this.lastCut = this.#batches.pop()!;
      this.#cut.push(this.lastCut);
    }
    this.end = to;
    this.start = Math.min(this.start, to);
    this.matchedEnd = Math.min(this.matchedEnd, to);
    this.highWatermark = Math.min(this.highWatermark, to);
    this.flushedEnd = Math.min(this.flushedEnd, to);
    this.storedHighWatermark = Math.min(this.storedHighWatermark, to);
  }

  /** These took the place of what lies in that range; until that is durable it may come back. */
  replace({ from, to }: OffsetRange, batches: readonly BatchFact[]): void {
    const first = this.indexOf(from);
    const behind = this.indexOf(to);
    this.#cut.push(...this.#batches.slice(first, behind));
    this.#batches = [...this.#batches.slice(0, first), ...batches, ...this.#batches.slice(behind)];
  }

  /** A batch goes as a whole. */
  cutFailed(offset: Offset): void {
    const to = this.batchAt(offset)?.baseOffset ?? offset;
    this.#mayEndAt = Math.min(this.#mayEndAt, to);
    this.flushedEnd = Math.min(this.flushedEnd, to);
    this.storedHighWatermark = Math.min(this.storedHighWatermark, to);
  }

  moveStart(start: Offset): void {
    this.#cutUnstored = Math.max(this.#cutUnstored, start);
    this.start = start;
    this.end = Math.max(this.end, start);
  }

  use(settings: TopicSettings): void {
    if (this.settings?.flushMessages !== 1) this.lazyEnd = Math.max(this.highestEnd, this.end);
    this.settings = settings;
    this.settingsFrom = this.end;
  }

  flushed(end: Offset, coversCuts: boolean): void {
    this.flushedEnd = Math.max(this.flushedEnd, end);
    if (this.flushedEnd >= this.flushedBeforeLoss) this.flushedBeforeLoss = 0;
    if (coversCuts) this.#cut = [];
  }

  /**
   * The log was opened anew. It has what stands in its files; where these are not known, what it
   * had below `end`.
   */
  reopen(start: Offset, end: Offset, stored: StoredLog | null, past: DiskPast): void {
    const isNewDisk = past.replacements > this.#past.replacements;
    const isFresh = isNewDisk || this.#isGone;
    this.isDamaged = !isFresh && (this.isDamaged || past.damages > this.#past.damages);
    this.#isGone = false;
    const hasLost = past.losses > this.#past.losses;
    if (end < this.end) {
      this.endBeforeLoss = Math.max(this.endBeforeLoss, this.end);
      this.flushedBeforeLoss = Math.max(this.flushedBeforeLoss, this.flushedEnd);
    }
    if (isNewDisk) this.#forget();
    const { flushedEnd, highWatermark } = this;
    const batches = this.#batches.slice();
    const endOwed = Math.min(this.end, this.#mayEndAt);
    this.#mayEndAt = Number.POSITIVE_INFINITY;
    this.former = { start: this.start, end: endOwed, flushedEnd, highWatermark, batches, hasLost };
    this.#past = past;
    this.stored = stored;
    const storedHighWatermark = this.storedHighWatermark;
    if (end < this.end) this.truncate(end);
    // What cannot be read of a damaged one is there all the same, as far as it knows.
    if (stored !== null && !this.isDamaged) this.#adopt(stored, end);
    this.start = start;
    this.end = end;
    this.storedHighWatermark = storedHighWatermark;
    this.#cutUnstored = Number.POSITIVE_INFINITY;
    this.highWatermark = 0;
    this.leadingEpoch = -1;
    this.wholeSince = -1;
    this.leadsIn = -1;
    this.leader = -1;
  }

  /**
   * It has been opened in this directory. Where it has left that before, it has again what it had
   * then, and any damage with it.
   */
  liesIn(place: Place | null): void {
    this.#place = place;
    const left = place === null ? undefined : this.#left.get(place);
    if (place === null || left === undefined) return;
    this.#left.delete(place);
    this.former = null;
    if (!left.isDamaged) return;
    this.#batches = left.batches.filter(({ lastOffset }) => lastOffset < this.end);
    this.matchedEnd = 0;
    this.isDamaged = true;
  }

  /** The directory in which it was opened last. */
  get place(): Place | null {
    return this.#place;
  }

  /**
   * Its files were removed, and may come back until that is durable; or they `stay` in a log
   * directory that has failed, and come back with it.
   */
  removed(stay: boolean): void {
    const { isDamaged } = this;
    if (this.#place !== null && (stay || isDamaged))
      this.#left.set(this.#place, { batches: this.#batches.slice(), isDamaged });
    this.#isGone = true;
    this.checkpoint = null;
    this.truncate(0);
    this.#cutUnstored = Number.POSITIVE_INFINITY;
    this.endBeforeLoss = 0;
    this.flushedBeforeLoss = 0;
    this.leadingEpoch = -1;
    this.forgetsUntilMs = -1;
    this.former = null;
    this.stored = null;
    this.openedClean = true;
    this.#mayEndAt = Number.POSITIVE_INFINITY;
  }

  noteDamage(storage: Storage): void {
    const past = storage.pastOf(this.node, plainNameOf(this.partition));
    if (past.damages > this.#past.damages) this.isDamaged = true;
  }

  /** Whether this batch was cut off here and may have come back. */
  wasCut(batch: BatchFact): boolean {
    return this.#cut.some((cut) => sameBatch(cut, batch));
  }

  /** In offset order. */
  get batches(): readonly BatchFact[] {
    return this.#batches;
  }

  /** All that it knew stood on a disk that is gone. */
  #forget(): void {
    this.#batches = [];
    this.#cut = [];
    this.start = 0;
    this.end = 0;
    this.matchedEnd = 0;
    this.flushedEnd = 0;
    this.storedHighWatermark = 0;
    this.highWatermark = 0;
  }

  #adopt({ batches }: StoredLog, end: Offset): void {
    const first = batches[0]?.baseOffset ?? end;
    const known = this.#batches.slice(this.indexOf(first));
    // Opening removes the segments below the log start. Until that is durable they may come back.
    for (const batch of this.#batches.slice(0, this.indexOf(first))) this.#cut.push(batch);
    let same = 0;
    while (same < batches.length && same < known.length && sameBatch(batches[same]!, known[same]!))
      same++;
    for (const batch of known.slice(same)) this.#cut.push(batch);
    this.#batches = batches.filter(({ lastOffset }) => lastOffset < end);
    const sameEnd = same === 0 ? first : known[same - 1]!.lastOffset + 1;
    this.matchedEnd = Math.min(this.matchedEnd, sameEnd);
  }

  /** Index of the batch that holds `offset`, or of the first one behind it. */
  indexOf(offset: Offset): number {
    const batches = this.#batches;
    let low = 0;
    let high = batches.length;
    // Nearly all that is looked for lies at the end.
    const nearEnd = high - 8;
    if (nearEnd > 0 && batches[nearEnd]!.lastOffset < offset) low = nearEnd + 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (batches[middle]!.lastOffset < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  batch(index: number): BatchFact | undefined {
    return this.#batches[index];
  }

  /** The batch that holds `offset`, if there is one. */
  batchAt(offset: Offset): BatchFact | undefined {
    const batch = this.#batches[this.indexOf(offset)];
    return batch !== undefined && batch.baseOffset <= offset ? batch : undefined;
  }

  holds(batch: BatchFact): boolean {
    const own = this.batchAt(batch.baseOffset);
    return own !== undefined && sameBatch(own, batch);
  }
}

export function sameBatch(a: BatchFact, b: BatchFact): boolean {
  return a.baseOffset === b.baseOffset && a.leaderEpoch === b.leaderEpoch && a.crc === b.crc;
}
