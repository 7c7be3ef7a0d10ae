/**
 * What a log has to know of its transactions, by what stands in its files: which are open, which
 * aborted. Readers of committed records go by that.
 */
import type { Offset, ProducerId } from '../../../base/ids.ts';
import type { LogKnowledge } from '../../../kafka/observation.ts';
import type { StoredBatch } from '../../model/stored/storage.ts';

/** As much of a transaction as a log has. */
export interface WrittenTransaction {
  readonly producerId: ProducerId;
  /** Its batches with records, at least one. */
  readonly batches: StoredBatch[];
  outcome: 'open' | 'commit' | 'abort';
  /** −1 while it is open. */
  marker: Offset;
}

export interface WrongTransaction {
  readonly offset: Offset;
  readonly known: string;
  readonly written: string;
}

/** In the order in which they begin. */
export function writtenTransactions(batches: readonly StoredBatch[]): WrittenTransaction[] {
  const all: WrittenTransaction[] = [];
  const open = new Map<ProducerId, WrittenTransaction>();
  for (const batch of batches) {
    const { inTransaction, lastOffset, producerId } = batch;
    const own = open.get(producerId);
    if (inTransaction === null) continue; // no case
    if (inTransaction !== 'records') {
      if (own !== undefined) Object.assign(own, { outcome: inTransaction, marker: lastOffset });
      open.delete(producerId);
    } else if (own !== undefined) own.batches.push(batch);
    else {
      all.push({ producerId, batches: [batch], outcome: 'open', marker: -1 });
      open.set(producerId, all.at(-1)!);
    }
  }
  return all;
}

const inWords = { open: 'of an open transaction', commit: 'committed', abort: 'aborted' } as const;

/** The first thing that is wrong from `start` on; null where there is none. */
export function wrongTransaction(
  knowledge: LogKnowledge,
  batches: readonly StoredBatch[],
  start: Offset,
): WrongTransaction | null {
  const written = writtenTransactions(batches);
  return (
    wrongMarker(knowledge, batches, start) ??
    wrongAbort(knowledge, written, start) ??
    wrongOpen(knowledge, written, batches, start)
  );
}

/** Each abort that it tells of has its marker. */
function wrongMarker(
  { aborted }: LogKnowledge,
  batches: readonly StoredBatch[],
  start: Offset,
): WrongTransaction | null {
  const markers = new Map<Offset, ProducerId>();
  for (const { inTransaction, lastOffset, producerId } of batches)
    if (inTransaction === 'abort') markers.set(lastOffset, producerId);
  const wrong = aborted.find(
    ({ lastOffset, producerId }) => lastOffset >= start && markers.get(lastOffset) !== producerId,
  );
  if (wrong === undefined) return null;
  const known = `an abort of producer ${wrong.producerId}`;
  return { offset: wrong.lastOffset, known, written: 'none' };
}

/** Each abort covers all of its own records, and none of the producer's transaction before. */
function wrongAbort(
  { aborted }: LogKnowledge,
  written: readonly WrittenTransaction[],
  start: Offset,
): WrongTransaction | null {
  const byMarker = new Map(aborted.map((one) => [one.lastOffset, one]));
  const lastCommitted = new Map<ProducerId, Offset>();
  for (const { batches, marker, outcome, producerId } of written) {
    const offset = batches.find(({ lastOffset }) => lastOffset >= start)?.baseOffset;
    if (offset === undefined || outcome === 'open') continue; // no case
    if (outcome === 'commit') {
      lastCommitted.set(producerId, batches.at(-1)!.lastOffset);
      continue; // no case
    }
    const first = byMarker.get(marker)?.firstOffset ?? Number.POSITIVE_INFINITY;
    if (first > offset) return { offset, known: inWords.commit, written: inWords.abort };
    const before = lastCommitted.get(producerId) ?? -1;
    if (first <= before) return { offset: before, known: inWords.abort, written: inWords.commit };
  }
  return null;
}

/** Readers are held up at the oldest open transaction, and not at one that has ended. */
function wrongOpen(
  { firstOpen }: LogKnowledge,
  written: readonly WrittenTransaction[],
  batches: readonly StoredBatch[],
  start: Offset,
): WrongTransaction | null {
  for (const { batches: own, outcome } of written) {
    const offset = own.find(({ lastOffset }) => lastOffset >= start)?.baseOffset;
    if (offset === undefined) continue; // no case
    if (outcome === 'open' && (firstOpen < 0 || firstOpen > offset))
      return { offset, known: 'decided', written: inWords.open };
    if (outcome !== 'open' && offset === firstOpen)
      return { offset, known: inWords.open, written: inWords[outcome] };
  }
  const isBeyond = firstOpen >= start && firstOpen > (batches.at(-1)?.lastOffset ?? -1);
  return isBeyond ? { offset: firstOpen, known: inWords.open, written: 'not there' } : null;
}
