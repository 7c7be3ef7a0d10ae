/** Historical bugs of compaction: what it may take away, and what it has to. */
import type { HistoricalBug } from './historical-bug.ts';

export const kafka4529: HistoricalBug = {
  id: 'KAFKA-4529',
  until: '0.10.1.1',
  sentence: 'The first compaction that passes a tombstone removes it.',
  promise: 'a consumer of a compacted topic sees that a key was deleted',
  rules: { log: { dropsDeletion: () => true } },
};

export const kafka8522: HistoricalBug = {
  id: 'KAFKA-8522',
  until: '3.1',
  sentence: 'Each compaction extends the delete horizon of tombstones.',
  promise: 'tombstones are eventually removed from a compacted topic',
  rules: { log: { deleteHorizon: (_known, nowMs, retentionMs) => nowMs + retentionMs } },
};

export const kafka8335: HistoricalBug = {
  id: 'KAFKA-8335',
  until: '2.2.1',
  sentence:
    "A producer's last batch is identified by its sequence number, which many batches can share.",
  promise: 'the offsets topic stays small',
  rules: {
    log: {
      endsProducer: (batch, last) =>
        batch.producerEpoch === last.producerEpoch && batch.lastSequence === last.lastSequence,
    },
  },
};

export const kafka13194: HistoricalBug = {
  id: 'KAFKA-13194',
  until: '3.1',
  sentence: 'A log is compacted beyond its high watermark.',
  promise: 'an acknowledged record is not lost',
  rules: { log: { compactsUpTo: (_highWatermark, _lastStable, logEnd) => logEnd } },
};
