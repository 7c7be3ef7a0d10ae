/** Historical bugs of the log: epochs, sequences, failed disks, what a crash leaves behind. */
import { kafka14034 } from './clients.ts';
import { type HistoricalBug, together } from './historical-bug.ts';

export const kip279Answer: HistoricalBug = {
  id: 'KIP-279-answer',
  until: '2.0',
  sentence: "The response with an epoch's end offset does not say which epoch it found.",
  promise: 'replicas agree below the high watermark',
  rules: {
    log: {
      endOfEpoch: (epochs, epoch, logEnd) => {
        if (epoch < 0 || epochs.length === 0) return { leaderEpoch: -1, endOffset: -1 };
        const next = epochs.find((one) => one.epoch > epoch);
        return { leaderEpoch: epoch, endOffset: next?.startOffset ?? logEnd };
      },
    },
  },
};

export const kafka7415: HistoricalBug = {
  id: 'KAFKA-7415',
  until: '2.0.1',
  sentence: 'A new leader does not record where its epoch starts before it appends.',
  promise: 'replicas agree below the high watermark',
  rules: { log: { recordsEpochOfNewLeader: () => false } },
};

export const kafka10778: HistoricalBug = {
  id: 'KAFKA-10778',
  until: '2.8',
  sentence: 'Appends are accepted after an I/O error, until the log is taken offline.',
  promise: 'an acknowledged record is not lost',
  rules: { log: { acceptsAppend: () => true } },
  unseen: {
    why:
      'a broker exits or drops the log directory in the same event in which the disk fails, ' +
      'and appends nothing afterwards',
    test: 'test/kafka/log/flush.test.ts',
  },
};

export const kip98: HistoricalBug = {
  id: 'KIP-98',
  until: '0.11',
  sentence: "A producer's retries are treated as new records.",
  promise: "an idempotent producer's records are stored once",
  rules: { log: { recognisesDuplicates: () => false, checkSequence: () => 'in-order' } },
};

export const kip98Gap: HistoricalBug = {
  id: 'KIP-98-gap',
  until: '0.11',
  sentence: 'A batch is accepted although an earlier one is missing.',
  promise: "an idempotent producer's records are stored in order",
  rules: { log: { checkSequence: () => 'in-order' } },
};

export const redpanda3039Broker: HistoricalBug = {
  id: 'Redpanda-3039-broker',
  until: 'Redpanda',
  sentence:
    'A retry of a stored batch is rejected as out of order instead of recognized as a duplicate.',
  promise: "an idempotent producer's send succeeds once the cluster is healthy",
  rules: { log: { recognisesDuplicates: () => false } },
  coveredBy: 'KAFKA-14034',
};

export const redpanda3039: HistoricalBug = together(
  {
    id: 'Redpanda-3039',
    until: 'Redpanda',
    sentence:
      'A retry of a stored batch is rejected as out of order, and the client bumps its epoch ' +
      'and sends it again.',
    promise: "an idempotent producer's records are stored once",
  },
  [redpanda3039Broker, kafka14034],
);

export const lavinmq387: HistoricalBug = {
  id: 'LavinMQ-387',
  until: 'LavinMQ',
  sentence: 'Garbage or zeros that a crash left at the end of a file are treated as records.',
  promise: 'records acknowledged after a crash can be read',
  rules: { log: { recoveredSize: (_sound, fileBytes) => fileBytes } },
};

export const kafka9144: HistoricalBug = {
  id: 'KAFKA-9144',
  until: '2.4.1',
  sentence: "Markers do not count as a producer's activity, and its state expires early.",
  promise: 'an epoch that was fenced stays fenced',
  rules: {
    log: { lastActiveMs: (before, timestamp, isMarker) => (isMarker ? before : timestamp) },
  },
};
