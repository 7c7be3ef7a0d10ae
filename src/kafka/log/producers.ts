/**
 * Producer state of one partition (KIP-98): which batches of which idempotent producers stand in
 * the log, and which transactions are open. `check` decides about a batch before it is appended;
 * `record` takes in every batch that was, in log order, on leaders and followers and when a log is
 * read again.
 */

import type { Offset, ProducerEpoch, ProducerId, WallMs } from '../../base/ids.ts';
import { mark } from '../../base/mark.ts';
import { errorCode, KafkaError } from '../protocol/errors.ts';
import {
  baseOffset,
  baseSequence,
  hasProducerId,
  isControl,
  isTransactional,
  lastOffset,
  lastSequence,
  maxTimestamp,
  producerEpoch,
  producerId,
} from '../records/batch.ts';
import { readEndMarker } from '../records/control.ts';
import type { AbortedTransaction } from './aborted-transactions.ts';
import type { Row } from './checkpoint.ts';
import type { AppendTerms } from './contract.ts';
import { ProducerEntry, type RememberedBatch } from './producer-entry.ts';
import type { LogRules, SequenceVerdict } from './rules.ts';

export class Producers {
  readonly #rules: LogRules;
  readonly #expirationMs: number;
  readonly #onAborted: (aborted: AbortedTransaction) => void;
  readonly #byId = new Map<ProducerId, ProducerEntry>();
  /** First offsets of open transactions; in insertion order, hence rising. */
  readonly #open = new Map<ProducerId, Offset>();
  /** Ended transactions whose marker may still be above the high watermark, by marker offset. */
  readonly #ended: { readonly firstOffset: Offset; readonly markerOffset: Offset }[] = [];
  /** By producer, the lowest sequence that was sent for verification since its last append. */
  readonly #earliest = new Map<ProducerId, { epoch: ProducerEpoch; sequence: number }>();
  #hasKnownAnybody = false;
  /** Markers from here on are known to the entries; those below may have gone with theirs. */
  #knowsMarkersFrom: Offset = 0;

  /** `onAborted` hears of each transaction whose abort marker is recorded. */
  constructor(
    rules: LogRules,
    expirationMs: number,
    onAborted: (aborted: AbortedTransaction) => void,
  ) {
    this.#rules = rules;
    this.#expirationMs = expirationMs;
    this.#onAborted = onAborted;
  }

  /** Since it was cleared; also of one that has expired since. */
  get hasKnownAnybody(): boolean {
    return this.#hasKnownAnybody;
  }

  /** Where the oldest open transaction begins; −1 where none is open. */
  get firstOpen(): Offset {
    const [first = -1] = this.#open.values();
    return first;
  }

  /** Whether a batch of this epoch goes on with a transaction that is open here. */
  isOpenFor(id: ProducerId, epoch: ProducerEpoch): boolean {
    return this.#byId.get(id)?.hasOpen(epoch) ?? false;
  }

  /** A batch that begins with `sequence` is about to be verified. */
  onVerifying(id: ProducerId, epoch: ProducerEpoch, sequence: number): void {
    if (!this.#rules.keepsEarliestSequence()) return;
    if (epoch < (this.#byId.get(id)?.producerEpoch ?? -1)) return;
    const known = this.#earliest.get(id);
    if (!known || epoch > known.epoch || (epoch === known.epoch && sequence < known.sequence))
      this.#earliest.set(id, { epoch, sequence });
  }

  get entries(): Iterable<ProducerEntry> {
    return this.#byId.values();
  }

  /**
   * Returns the batch of which this is a retry, null if it may be appended; throws KafkaError where
   * it must not. Batches without a producer id may always be appended. `logEnd` is the log's.
   */
  check(
    bytes: Uint8Array,
    position: number,
    logEnd: Offset,
    terms: AppendTerms,
  ): RememberedBatch | null {
    if (!hasProducerId(bytes, position)) return null;
    const id = producerId(bytes, position);
    const entry = this.#byId.get(id);
    if (isControl(bytes, position)) {
      if (entry !== undefined) this.#checkMarker(entry, bytes, position, terms);
      return null;
    }
    const epoch = producerEpoch(bytes, position);
    const first = baseSequence(bytes, position);
    const isClients = terms.origin === 'client';
    if (isClients && entry !== undefined && this.#rules.recognisesDuplicates()) {
      const retried = entry.find(epoch, first, lastSequence(bytes, position));
      if (retried !== null) {
        mark('duplicate-batch');
        return retried;
      }
    }
    const verdict = isClients
      ? this.#rules.checkSequence(entry ?? null, epoch, first, logEnd === 0)
      : checkEpoch(entry, epoch);
    if (verdict === 'stale-epoch') {
      mark('producer-fenced');
      throw new KafkaError(errorCode.invalidProducerEpoch, describe(entry, epoch, first));
    }
    if (verdict === 'out-of-order' || first > (this.#earliest.get(id)?.sequence ?? first)) {
      mark('sequence-gap');
      throw new KafkaError(errorCode.outOfOrderSequenceNumber, describe(entry, epoch, first));
    }
    if (isTransactional(bytes, position)) this.#checkVerified(entry, id, epoch, terms);
    else if (entry !== undefined && entry.transactionStart >= 0) {
      throw new KafkaError(errorCode.invalidTxnState, `producer ${id} has an open transaction`);
    }
    return null;
  }

  /** `nowMs` counts as the time of a batch that has none. */
  record(bytes: Uint8Array, position: number, nowMs: WallMs): void {
    if (!hasProducerId(bytes, position)) return;
    const id = producerId(bytes, position);
    let entry = this.#byId.get(id);
    this.#earliest.delete(id);
    if (isControl(bytes, position)) {
      const marker = readEndMarker(bytes, position);
      if (marker === null) return;
      entry ??= this.#add(new ProducerEntry(id));
      entry.enterEpoch(producerEpoch(bytes, position));
      entry.coordinatorEpoch = marker.coordinatorEpoch;
      const markedMs = marker.timestamp >= 0 ? marker.timestamp : nowMs;
      entry.lastActiveMs = this.#rules.lastActiveMs(entry.lastActiveMs, markedMs, true);
      entry.lastMarker = lastOffset(bytes, position);
      this.#endTransaction(entry, entry.lastMarker, marker.type === 'abort');
      return;
    }
    entry ??= this.#add(new ProducerEntry(id));
    entry.enterEpoch(producerEpoch(bytes, position));
    const batch = entry.nextBatch();
    batch.firstSequence = baseSequence(bytes, position);
    batch.lastSequence = lastSequence(bytes, position);
    batch.baseOffset = baseOffset(bytes, position);
    batch.lastOffset = lastOffset(bytes, position);
    batch.timestamp = maxTimestamp(bytes, position);
    const writtenMs = batch.timestamp >= 0 ? batch.timestamp : nowMs;
    entry.lastActiveMs = this.#rules.lastActiveMs(entry.lastActiveMs, writtenMs, false);
    if (entry.transactionStart < 0 && isTransactional(bytes, position)) {
      entry.transactionStart = batch.baseOffset;
      this.#open.set(id, batch.baseOffset);
    }
  }

  /** The offset below which all transactions are decided and their markers replicated. */
  lastStableOffset(highWatermark: Offset): Offset {
    if (this.#open.size === 0 && this.#ended.length === 0) return highWatermark;
    while (this.#ended.length > 0) {
      const oldest = this.#ended[0];
      if (oldest === undefined || oldest.markerOffset >= highWatermark) break;
      this.#ended.shift();
    }
    let stable = highWatermark;
    for (const ended of this.#ended) stable = Math.min(stable, ended.firstOffset);
    for (const firstOffset of this.#open.values()) return Math.min(stable, firstOffset);
    return stable;
  }

  /** Forgets producers that wrote nothing for the expiry time and have no transaction open. */
  expire(nowMs: WallMs): void {
    for (const entry of this.#byId.values()) {
      if (!this.#isExpired(entry, nowMs)) continue;
      this.#byId.delete(entry.producerId);
      this.#knowsMarkersFrom = Math.max(this.#knowsMarkersFrom, entry.lastMarker + 1);
    }
  }

  clear(): void {
    this.#byId.clear();
    this.#open.clear();
    this.#earliest.clear();
    this.#ended.length = 0;
    this.#hasKnownAnybody = false;
    this.#knowsMarkersFrom = 0;
  }

  toRows(): Row[] {
    return Array.from(this.#byId.values(), (entry) => entry.toRow());
  }

  /** Takes over the snapshot at `offset`; false, and empty, where a row is not a producer's. */
  load(rows: readonly Row[], offset: Offset, nowMs: WallMs): boolean {
    this.clear();
    this.#knowsMarkersFrom = offset;
    const entries = rows.map((row) => ProducerEntry.fromRow(row));
    const open: ProducerEntry[] = [];
    for (const entry of entries) {
      if (entry === null) {
        this.clear();
        return false;
      }
      if (this.#isExpired(entry, nowMs)) continue;
      this.#add(entry);
      if (entry.transactionStart >= 0) open.push(entry);
    }
    open.sort((a, b) => a.transactionStart - b.transactionStart);
    for (const entry of open) this.#open.set(entry.producerId, entry.transactionStart);
    return true;
  }

  #add(entry: ProducerEntry): ProducerEntry {
    this.#byId.set(entry.producerId, entry);
    this.#hasKnownAnybody = true;
    return entry;
  }

  #endTransaction(entry: ProducerEntry, markerOffset: Offset, isAborted: boolean): void {
    const { producerId: id, transactionStart: firstOffset } = entry;
    if (firstOffset < 0) return;
    this.#ended.push({ firstOffset, markerOffset });
    this.#open.delete(id);
    entry.transactionStart = -1;
    if (!isAborted) return;
    const [lastStableOffset = markerOffset + 1] = this.#open.values();
    this.#onAborted({ producerId: id, firstOffset, lastOffset: markerOffset, lastStableOffset });
  }

  /**
   * A batch that begins a transaction here does so by its coordinator's leave, unless a marker has
   * come since that was asked for. Where one has come whose producer is forgotten, it may have been
   * this one: the batch is to be sent again.
   */
  #checkVerified(
    entry: ProducerEntry | undefined,
    id: ProducerId,
    epoch: ProducerEpoch,
    { verifiedAt, isFencedByEpoch }: AppendTerms,
  ): void {
    if (entry?.hasOpen(epoch) || !this.#rules.demandsVerification()) return;
    if (verifiedAt === 'any' || (isFencedByEpoch && entry !== undefined)) return;
    if (verifiedAt !== undefined && (entry?.lastMarker ?? -1) < verifiedAt) {
      if (this.#knowsMarkersFrom <= verifiedAt) return;
      const detail = `the transaction of producer ${id} may have ended since it was verified`;
      throw new KafkaError(errorCode.notEnoughReplicas, detail);
    }
    mark('transaction-not-verified');
    const detail = `producer ${id} has no open transaction that this batch could belong to`;
    throw new KafkaError(errorCode.invalidTxnState, detail);
  }

  #checkMarker(
    entry: ProducerEntry,
    bytes: Uint8Array,
    position: number,
    { transactionVersion = 0 }: AppendTerms,
  ): void {
    const { producerEpoch: knownEpoch, transactionStart } = entry;
    const epoch = producerEpoch(bytes, position);
    const isOpen = transactionStart >= 0;
    const arriving = { producerEpoch: epoch, knownEpoch, isOpen, transactionVersion };
    if (!this.#rules.acceptsMarker(arriving)) {
      mark('late-marker-refused');
      throw new KafkaError(errorCode.invalidProducerEpoch, describe(entry, epoch, -1));
    }
    const marker = readEndMarker(bytes, position);
    if (marker !== null && marker.coordinatorEpoch < entry.coordinatorEpoch) {
      mark('old-coordinator-marker-refused');
      const detail = 'marker of an older coordinator';
      throw new KafkaError(errorCode.transactionCoordinatorFenced, detail);
    }
  }

  #isExpired(entry: ProducerEntry, nowMs: WallMs): boolean {
    return entry.transactionStart < 0 && nowMs - entry.lastActiveMs >= this.#expirationMs;
  }
}

/** What coordinators write for a producer has no sequence. */
function checkEpoch(entry: ProducerEntry | undefined, epoch: ProducerEpoch): SequenceVerdict {
  return epoch < (entry?.producerEpoch ?? -1) ? 'stale-epoch' : 'in-order';
}

function describe(entry: ProducerEntry | undefined, epoch: number, first: number): string {
  const known = entry === undefined ? 'none' : `${entry.producerEpoch}/${entry.lastSequence}`;
  return `producer ${entry?.producerId ?? -1}: epoch ${epoch} sequence ${first} after ${known}`;
}
