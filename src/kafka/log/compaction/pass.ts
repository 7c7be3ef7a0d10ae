/**
 * One compaction of a log: learns the newest offset of each key from the part that is not compacted
 * yet, then writes all segments up to there anew with what has a reason to stay. That is
 * - the newest record of each key, and marks of deletion until their horizon;
 * - the last batch of each producer that the log knows, be it empty;
 * - the markers of transactions as long as they are needed (`transactions.ts`).
 * Where nothing of a run of batches stays, one without records stands for it: offsets go on
 * without a gap, and leader epochs start where they did.
 *
 * A segment is written under a temporary name, made durable, and takes the place of those that it
 * stands for by one rename; that is durable before the next one follows, oldest first. So a crash
 * at any step leaves the log as it was, or with some of its oldest segments compacted, which the
 * next pass takes up. What is cut or removed meanwhile ends the pass.
 */
import type { Offset, ProducerId, WallMs } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import type { Disk } from '../../../host/disk.ts';
import type { TopicSettings } from '../../config.ts';
import { errorCode, KafkaError } from '../../protocol/errors.ts';
import * as batch from '../../records/batch.ts';
import { asCorrupt } from '../../records/reader.ts';
import { segmentFileName, temporarySuffix } from '../names.ts';
import { Segment } from '../segment.ts';
import type { Segments } from '../segments.ts';
import { type Dirt, groupSegments } from './dirt.ts';
import { eachKey, emptied, filterBatch, isPlaceholder, placeholder } from './filter.ts';
import { NewestOffsets } from './newest.ts';
import type { CompactionRules, ProducedEnd } from './rules.ts';
import { Transactions } from './transactions.ts';

/** How a node's cleaner works. */
export interface Pace {
  /** Memory for keys (log.cleaner.dedupe.buffer.size). */
  readonly keyBytes: number;
  /** How much is read or written in one event (log.cleaner.io.buffer.size). */
  readonly pieceBytes: number;
  /** Resolves in a later event, when so many bytes more may be read or written. */
  readonly pause: (bytes: number) => Promise<void>;
}

type ProducerEnds = ReadonlyMap<ProducerId, ProducedEnd>;

export interface CompactionWork {
  readonly disk: Disk;
  readonly directory: string;
  readonly segments: Segments;
  readonly settings: TopicSettings;
  readonly rules: CompactionRules;
  readonly nowMs: WallMs;
  readonly pace: Pace;
  /** Whether the log is still there and sound. */
  readonly isOpen: () => boolean;
  /**
   * Told before anything is replaced, of what lies below `to`; answers where each producer that the
   * log knows has ended.
   */
  readonly begins: (to: Offset) => ProducerEnds;
  /** Puts a segment that is durable in `file` in the place of others; resolves once that is. */
  readonly replace: (former: readonly Segment[], file: string, compacted: Segment) => Promise<void>;
}

/** `done`: all up to `to` is compacted; `void`: the log was cut, or went. */
export type CompactionResult =
  { readonly outcome: 'done'; readonly to: Offset } | { readonly outcome: 'void' };

/** Rejects with a KafkaError where the log cannot be compacted, and with a DiskError. */
export async function compact(work: CompactionWork, dirt: Dirt): Promise<CompactionResult> {
  const all = work.segments.all.slice(0, dirt.end);
  const limit = (all.at(-1) as Segment).endOffset;
  const pass = new Pass(work, new Transactions(work.segments.abortedIn(0, limit)));
  const known = await pass.learn(all.slice(dirt.first));
  if (known === 0 || pass.isVoid) return { outcome: 'void' };
  const due = all.slice(0, dirt.first + known);
  const to = (due.at(-1) as Segment).endOffset;
  const producers = work.begins(to);
  for (const group of groupSegments(due, work.settings)) {
    await pass.rewrite(group, producers);
    if (pass.isVoid) return { outcome: 'void' };
  }
  return { outcome: 'done', to };
}

class Pass {
  readonly #work: CompactionWork;
  readonly #newest: NewestOffsets;
  readonly #transactions: Transactions;
  readonly #changes: number;
  /** Offsets of markers that go. */
  readonly #markers = new Set<Offset>();

  constructor(work: CompactionWork, transactions: Transactions) {
    this.#work = work;
    this.#transactions = transactions;
    this.#newest = new NewestOffsets(work.pace.keyBytes);
    this.#changes = work.segments.changes;
  }

  get isVoid(): boolean {
    const { isOpen, segments } = this.#work;
    return !isOpen() || segments.changes !== this.#changes;
  }

  /** How many of these segments' keys there is room for. */
  async learn(dirty: readonly Segment[]): Promise<number> {
    for (const [index, segment] of dirty.entries()) {
      let hasRoom = true;
      await this.#each(segment, (bytes, position) => {
        if (!hasRoom || batch.isControl(bytes, position)) return;
        if (this.#transactions.isAborted(bytes, position)) return;
        eachKey(bytes, position, ({ key, offset }) => {
          if (key !== null && hasRoom) hasRoom = this.#newest.note(key, offset);
        });
      });
      if (hasRoom) continue;
      if (index > 0) return index;
      throw new KafkaError(
        errorCode.unknownServerError,
        'the keys of one segment are more than log.cleaner.dedupe.buffer.size holds',
      );
    }
    return dirty.length;
  }

  async rewrite(group: readonly Segment[], producers: ProducerEnds): Promise<void> {
    const { directory, disk, replace, settings } = this.#work;
    const first = group[0] as Segment;
    const end = (group.at(-1) as Segment).endOffset;
    const name = segmentFileName(first.baseOffset, end, 'log') + temporarySuffix;
    const file = disk.open(`${directory}/${name}`, true);
    file.truncate(0);
    const modifiedMs = Math.max(...group.map((segment) => segment.modifiedMs));
    const target = Segment.begin(file, first.baseOffset, settings.indexIntervalBytes, modifiedMs);
    const writer = new Writer(target, modifiedMs);
    let isPlaced = false;
    try {
      for (const segment of group) {
        await this.#each(segment, (bytes, position) => {
          this.#take(bytes, position, producers, writer);
        });
        if (this.isVoid) return;
      }
      writer.finish();
      await target.sync();
      if (this.isVoid) return;
      target.compactedTo = end;
      for (const { index } of group) target.index.aborted.takeOver(index.aborted, this.#markers);
      isPlaced = true;
      await replace(group, name, target);
    } finally {
      if (!isPlaced) {
        mark('compaction-void');
        target.retire();
        if (this.#work.isOpen()) disk.remove(`${directory}/${name}`);
      }
    }
  }

  #take(bytes: Uint8Array, position: number, producers: ProducerEnds, writer: Writer): void {
    if (isPlaceholder(bytes, position)) {
      writer.skip(bytes, position);
      return;
    }
    if (batch.isControl(bytes, position)) {
      this.#takeMarker(bytes, position, producers, writer);
      return;
    }
    const { nowMs, rules } = this.#work;
    const known = batch.deleteHorizon(bytes, position);
    const isAborted = this.#transactions.isAborted(bytes, position);
    const left = filterBatch(
      bytes,
      position,
      ({ key, offset, hasValue }) =>
        !isAborted &&
        key !== null &&
        offset >= this.#newest.of(key) &&
        (hasValue || !rules.dropsDeletion(known, nowMs)),
      () => this.#horizon(known),
    );
    const isNeeded = left !== null || this.#endsProducer(bytes, position, producers);
    if (isNeeded) {
      this.#transactions.stays(bytes, position);
      writer.add(left ?? emptied(bytes, position));
    } else writer.skip(bytes, position);
  }

  #takeMarker(bytes: Uint8Array, position: number, producers: ProducerEnds, writer: Writer): void {
    const { nowMs, rules } = this.#work;
    const known = batch.deleteHorizon(bytes, position);
    const isSpent = this.#transactions.endsNothing(bytes, position);
    const last = producers.get(batch.producerId(bytes, position));
    // A producer without records in its epoch is known by its marker alone.
    const isLast = last !== undefined && last.lastOffset < 0;
    if (isSpent && !isLast && rules.dropsDeletion(known, nowMs)) {
      this.#markers.add(batch.lastOffset(bytes, position));
      writer.skip(bytes, position);
    } else if (isSpent && known === null)
      writer.add(
        filterBatch(
          bytes,
          position,
          () => true,
          () => this.#horizon(known),
          true,
        )!,
      );
    else writer.add(bytes.subarray(position, position + batch.sizeInBytes(bytes, position)));
  }

  #horizon(known: WallMs | null): WallMs {
    const { nowMs, rules, settings } = this.#work;
    const horizon = rules.deleteHorizon(known, nowMs, settings.deleteRetentionMs);
    return Math.min(horizon, Number.MAX_SAFE_INTEGER);
  }

  #endsProducer(bytes: Uint8Array, position: number, producers: ProducerEnds): boolean {
    const last = producers.get(batch.producerId(bytes, position));
    if (last === undefined) return false;
    const own = {
      lastOffset: batch.lastOffset(bytes, position),
      producerEpoch: batch.producerEpoch(bytes, position),
      lastSequence: batch.lastSequence(bytes, position),
    };
    return this.#work.rules.endsProducer(own, last);
  }

  /** Visits all batches of a segment, a piece an event. Throws where one is damaged. */
  async #each(
    segment: Segment,
    visit: (bytes: Uint8Array, position: number) => void,
  ): Promise<void> {
    const { pause, pieceBytes } = this.#work.pace;
    let next = segment.baseOffset;
    for (let at = 0; at < segment.size && !this.isVoid;) {
      const from = at;
      let isFull = false;
      at = segment.scan(
        from,
        (bytes, position, here) => {
          isFull = here - from >= pieceBytes;
          if (isFull) return false;
          const offset = batch.baseOffset(bytes, position);
          if (offset !== next) throw damaged(`it says offset ${offset} instead of ${next}`);
          next = batch.lastOffset(bytes, position) + 1;
          visitSound(bytes, position, visit);
          return true;
        },
        pieceBytes,
      );
      if (!isFull && at < segment.size) throw damaged('header');
      await pause(at - from);
    }
  }
}

/** Else a checksum that is computed anew would vouch for damage. */
function visitSound(
  bytes: Uint8Array,
  position: number,
  visit: (bytes: Uint8Array, position: number) => void,
): void {
  const problem = batch.verifyBatch(bytes, position);
  if (problem !== null) throw damaged(problem);
  try {
    visit(bytes, position);
  } catch (error) {
    throw asCorrupt(error);
  }
}

const damaged = (what: string): KafkaError =>
  new KafkaError(errorCode.corruptMessage, `a batch is damaged: ${what}`);

/** Writes batches one behind another, and one without records for each run of those left out. */
class Writer {
  readonly #target: Segment;
  readonly #nowMs: WallMs;
  #skipped: { readonly from: Offset; end: Offset; readonly leaderEpoch: number } | null = null;

  constructor(target: Segment, nowMs: WallMs) {
    this.#target = target;
    this.#nowMs = nowMs;
  }

  add(bytes: Uint8Array): void {
    this.finish();
    this.#target.append(bytes, this.#nowMs);
  }

  skip(bytes: Uint8Array, position: number): void {
    const leaderEpoch = batch.leaderEpoch(bytes, position);
    const end = batch.lastOffset(bytes, position) + 1;
    if (this.#skipped?.leaderEpoch === leaderEpoch) {
      this.#skipped.end = end;
      return;
    }
    this.finish();
    this.#skipped = { from: batch.baseOffset(bytes, position), end, leaderEpoch };
  }

  finish(): void {
    if (this.#skipped === null) return;
    const { from, end, leaderEpoch } = this.#skipped;
    this.#skipped = null;
    this.#target.append(placeholder(from, end, leaderEpoch), this.#nowMs);
  }
}
