/**
 * What a log has to know from its batches: which leader epoch starts where, and how far each of its
 * producers has come. Computed from what stands in the files, by the definitions and not by the
 * log's own code.
 */
import type { Offset, ProducerId } from '../../../base/ids.ts';
import type { LogKnowledge } from '../../../kafka/observation.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { StoredBatch } from '../../model/stored/storage.ts';

type EpochStart = LogKnowledge['epochs'][number];
type KnownProducer = Omit<LogKnowledge['producers'][number], 'remembered'>;

/** Null where the log knows what it must. Epochs are told as `3@118`, of their first offset. */
export function wrongEpochs(
  { epochs }: LogKnowledge,
  batches: readonly StoredBatch[],
  start: Offset,
): { known: readonly string[]; written: readonly string[] } | null {
  const written = writtenEpochs(batches, start);
  // A log whose records are all deleted still knows the epoch of the last one.
  if (written.length === 0 && epochs.length <= 1) return null;
  const told = ({ epoch, startOffset }: EpochStart): string => `${epoch}@${startOffset}`;
  const difference = { known: epochs.map(told), written: written.map(told) };
  return difference.known.join() === difference.written.join() ? null : difference;
}

function writtenEpochs(batches: readonly StoredBatch[], start: Offset): EpochStart[] {
  const starts: EpochStart[] = [];
  for (const { baseOffset, lastOffset, leaderEpoch: epoch } of batches) {
    if (lastOffset < start || epoch < 0 || epoch === starts.at(-1)?.epoch) continue; // no case
    starts.push({ epoch, startOffset: Math.max(baseOffset, start) });
  }
  return starts;
}

interface Written extends KnownProducer {
  readonly lastActiveMs: number;
  readonly end: Offset;
  /** Behind the batch with its last sequence; a marker has none. */
  readonly sequenceEnd: Offset;
  /** It may have been forgotten since that batch, and be known by a marker alone. */
  readonly mayBeByMarker: boolean;
}

/**
 * The first producer of whom the log knows something else than its batches say; null where there is
 * none. It may have forgotten those that were idle for too long, and still know others whose
 * records were deleted. A compaction leaves out what later batches replace; where those are cut off
 * the log still knows how far the producer had come.
 */
export function wrongProducer(
  producers: readonly KnownProducer[],
  batches: readonly StoredBatch[],
  replica: Pick<ReplicaLog, 'start' | 'compactedTo' | 'forgetsUntilMs'>,
): { producer: ProducerId; known: string; written: string } | null {
  const { compactedTo, forgetsUntilMs, start } = replica;
  const written = new Map<ProducerId, Written>();
  for (const batch of batches) {
    const { producerId, producerEpoch, lastSequence, maxTimestamp, lastOffset } = batch;
    if (producerId < 0) continue; // no case
    const before = written.get(producerId);
    const goesOn = lastSequence < 0 && before?.producerEpoch === producerEpoch;
    written.set(producerId, {
      producerId,
      producerEpoch,
      lastSequence: goesOn ? before.lastSequence : lastSequence,
      lastActiveMs: maxTimestamp,
      mayBeByMarker: goesOn && (before.mayBeByMarker || before.lastActiveMs <= forgetsUntilMs),
      end: lastOffset + 1,
      sequenceEnd: lastSequence < 0 ? (before?.sequenceEnd ?? 0) : lastOffset + 1,
    });
  }
  const told = ({ producerEpoch, lastSequence }: KnownProducer): string =>
    `epoch ${producerEpoch} up to sequence ${lastSequence}`;
  for (const known of producers) {
    const own = written.get(known.producerId);
    written.delete(known.producerId);
    // Also where nothing but the marker of its last transaction is left.
    const isLeft = own?.lastSequence === -1 && own.producerEpoch === known.producerEpoch;
    const isDeleted = start > 0 && (own === undefined || isLeft);
    const isAhead = own === undefined || isFurther(known, own);
    const isLeftOut = isAhead && compactedTo > (own?.sequenceEnd ?? 0);
    const isByMarker = own?.mayBeByMarker && told({ ...own, lastSequence: -1 }) === told(known);
    if (isDeleted || isByMarker || isLeftOut || (own !== undefined && told(own) === told(known))) {
      continue; // holds
    }
    const says = own === undefined ? 'nothing' : told(own);
    return { producer: known.producerId, known: told(known), written: says };
  }
  for (const own of written.values()) {
    if (own.end <= start || own.lastActiveMs <= forgetsUntilMs) continue; // holds
    return { producer: own.producerId, known: 'nothing', written: told(own) };
  }
  return null;
}

const isFurther = (known: KnownProducer, own: KnownProducer): boolean =>
  known.producerEpoch === own.producerEpoch
    ? known.lastSequence > own.lastSequence
    : known.producerEpoch > own.producerEpoch;

/** KIP-98: as many as a producer may have in flight. */
const retriedBatches = 5;

/**
 * The first producer of whose last batches the log would not recognise a retry, and so refuse or
 * repeat them; null where there is none. It need not know those that it may have forgotten, nor
 * those that are deleted or compacted.
 */
export function forgottenBatches(
  { producers }: LogKnowledge,
  batches: readonly StoredBatch[],
  { compactedBelow, forgetsUntilMs }: { compactedBelow: Offset; forgetsUntilMs: number },
): { producer: ProducerId; known: string; written: string } | null {
  const owed = new Map<ProducerId, { producerEpoch: number; count: number }>();
  for (const { baseOffset, lastSequence, maxTimestamp, producerEpoch, producerId } of batches) {
    if (producerId < 0) continue; // no case
    const before = owed.get(producerId);
    const mayBeGone = baseOffset < compactedBelow || maxTimestamp <= forgetsUntilMs;
    const count = before?.producerEpoch === producerEpoch ? before.count : 0;
    owed.set(producerId, {
      producerEpoch,
      count: mayBeGone ? 0 : count + Number(lastSequence >= 0),
    });
  }
  for (const { producerEpoch, producerId, remembered } of producers) {
    const own = owed.get(producerId);
    const count = own?.producerEpoch === producerEpoch ? Math.min(own.count, retriedBatches) : 0;
    if (remembered >= count) continue; // holds
    return {
      producer: producerId,
      known: `the last ${remembered} batches`,
      written: `the last ${count}`,
    };
  }
  return null;
}
