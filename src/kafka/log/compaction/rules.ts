/** Decisions of compaction that Kafka's history got wrong at first; see `../rules.ts`. */
import type { Offset, ProducerEpoch, WallMs } from '../../../base/ids.ts';
import { wallMsAfter } from '../../../base/time.ts';

/** The end of a batch, or of the last one of a producer. */
export interface ProducedEnd {
  readonly lastOffset: Offset;
  readonly producerEpoch: ProducerEpoch;
  readonly lastSequence: number;
}

export interface CompactionRules {
  /**
   * KAFKA-13194: up to where records may be replaced and may replace others: what is committed and
   * decided.
   */
  compactsUpTo(highWatermark: Offset, lastStableOffset: Offset, logEnd: Offset): Offset;
  /**
   * KIP-534, KAFKA-8522: when a mark of deletion may go. The first compaction that passes over it
   * says so; later ones leave it at that.
   */
  deleteHorizon(known: WallMs | null, nowMs: WallMs, retentionMs: number): WallMs;
  /** KAFKA-4529: a mark of deletion goes at its horizon, and not before it has one. */
  dropsDeletion(horizon: WallMs | null, nowMs: WallMs): boolean;
  /**
   * KAFKA-8335: whether a batch is the last of its producer, by which a log knows where that one
   * goes on.
   */
  endsProducer(batch: ProducedEnd, last: ProducedEnd): boolean;
}

export const kafkaCompactionRules: CompactionRules = {
  compactsUpTo: (highWatermark, lastStableOffset) => Math.min(highWatermark, lastStableOffset),
  deleteHorizon: (known, nowMs, retentionMs) => known ?? wallMsAfter(nowMs, retentionMs),
  dropsDeletion: (horizon, nowMs) => horizon !== null && nowMs >= horizon,
  endsProducer: (batch, last) => batch.lastOffset === last.lastOffset,
};
