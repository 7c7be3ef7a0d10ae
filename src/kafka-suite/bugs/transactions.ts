/** Historical bugs of transactions: coordinators, markers, offsets that count with them. */

import { transactionRules } from '../../kafka/client/transact/transaction-rules.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { HistoricalBug } from './historical-bug.ts';

const asOfFirstProtocol = {
  acceptsMarker: ({ knownEpoch, producerEpoch }: { knownEpoch: number; producerEpoch: number }) =>
    producerEpoch >= knownEpoch,
};

export const kafka6119: HistoricalBug = {
  id: 'KAFKA-6119',
  until: '0.11.0.2',
  sentence: 'Aborting a timed-out transaction does not bump the producer epoch.',
  promise: 'no record of an aborted transaction is visible',
  rules: { transaction: { fencingEpoch: (epoch) => epoch }, log: asOfFirstProtocol },
};

export const kafka14884: HistoricalBug = {
  id: 'KAFKA-14884',
  until: '3.6',
  sentence:
    'A leader accepts a transactional batch without verifying that the transaction is open.',
  promise: 'no transaction hangs',
  rules: { log: { demandsVerification: () => false } },
};

export const kafka17754: HistoricalBug = {
  id: 'KAFKA-17754',
  until: '4.0',
  sentence: 'All transactions of a producer have one epoch, and a delayed EndTxn ends a later one.',
  promise: 'a transaction is atomic',
  rules: { transaction: { epochAfterEnd: (epoch) => epoch }, log: asOfFirstProtocol },
};

export const kafka19446: HistoricalBug = {
  id: 'KAFKA-19446',
  until: '4.2',
  sentence: 'A late marker ends the transaction that came after its own.',
  promise: 'a transaction is atomic',
  rules: { log: asOfFirstProtocol },
};

export const kafka19999: HistoricalBug = {
  id: 'KAFKA-19999',
  until: '4.2',
  sentence: 'A resent marker is rejected as stale, and its transaction never ends.',
  promise: 'no transaction hangs',
  rules: {
    log: {
      acceptsMarker: ({ knownEpoch, producerEpoch, transactionVersion }) =>
        transactionVersion < 2 ? producerEpoch >= knownEpoch : producerEpoch > knownEpoch,
    },
    transaction: { settlesMarker: (code) => code === errorCode.none },
  },
};

export const kafka18464: HistoricalBug = {
  id: 'KAFKA-18464',
  until: '4.0',
  sentence:
    'A producer that aborts an empty transaction before the previous one has its markers ' +
    'is fenced.',
  promise: 'a producer that was not fenced can continue',
  rules: {
    transaction: {
      codeOfEarlyEnd: (clientVersion) =>
        clientVersion < 2 ? errorCode.concurrentTransactions : errorCode.producerFenced,
    },
  },
};

export const kafka5376: HistoricalBug = {
  id: 'KAFKA-5376',
  until: '0.11',
  sentence: 'A delayed fetch response omits the list of aborted transactions.',
  promise: 'read_committed consumers see only committed records',
  rules: { replication: { tellsAborted: (hasWaited) => !hasWaited } },
};

export const kafka9346: HistoricalBug = {
  id: 'KAFKA-9346',
  until: '2.5',
  sentence: "A partition's new owner gets its offset while a transaction can still change it.",
  promise: 'each record has one result',
  rules: { group: { hidesUnstable: () => false } },
};

export const kafka17507: HistoricalBug = {
  id: 'KAFKA-17507',
  until: '4.0',
  sentence: "A transaction marker is acknowledged before the transaction's offsets can be read.",
  promise: 'each record has one result',
  rules: { group: { markerAwaitsOffsets: () => false } },
};

export const kafka19163: HistoricalBug = {
  id: 'KAFKA-19163',
  until: '4.1',
  sentence: 'An unused group is deleted together with the offsets of an open transaction.',
  promise: 'committed data is not lost',
  rules: { group: { sparesStaged: () => false } },
};

export const redpanda31483: HistoricalBug = {
  id: 'Redpanda-31483',
  until: 'Redpanda',
  sentence: 'A transactional offset overwrites one that was committed later.',
  promise: 'a committed offset does not move backward',
  rules: { group: { takesEffect: () => true } },
};

export const redpanda6018: HistoricalBug = {
  id: 'Redpanda-6018',
  until: 'Redpanda',
  sentence: "The partitions of an open transaction are kept only in the coordinator's memory.",
  promise: 'a transaction is atomic',
  rules: { transaction: { addsAreStored: () => false } },
};

const needsAllEpochs = 'it takes 32,766 transactions with one transactional id';
const transcripts = 'test/kafka/transaction/transcripts.test.ts';

export const kafka20090: HistoricalBug = {
  id: 'KAFKA-20090',
  until: '4.3',
  sentence: 'A producer whose epochs are exhausted gets no new id, and its transaction stays open.',
  promise: 'no transaction hangs',
  rules: { transaction: { isExhausted: () => false } },
  unseen: { why: needsAllEpochs, test: transcripts },
};

export const kafka19367: HistoricalBug = {
  id: 'KAFKA-19367',
  until: '4.1',
  sentence:
    'Aborting for a new producer instance bumps the epoch twice, which eventually overflows it.',
  promise: 'no transaction hangs',
  rules: { transaction: { fencingEpoch: (epoch) => epoch + 2 } },
  unseen: { why: needsAllEpochs, test: transcripts },
};

export const kafka20310Next: HistoricalBug = {
  id: 'KAFKA-20310-next',
  until: '4.3',
  sentence:
    'The next producer id is returned but not stored, so the next coordinator does not know it.',
  promise: 'a producer that was not fenced can continue',
  rules: { transaction: { storedNextProducerId: () => -1 } },
  unseen: { why: needsAllEpochs, test: transcripts },
};

export const kafka9666: HistoricalBug = {
  id: 'KAFKA-9666',
  until: '2.6',
  sentence: 'Each abort that the transaction log rejects uses up a producer epoch.',
  promise: 'no transaction hangs',
  rules: { transaction: { keepsRefusedEpoch: () => true } },
  unseen: {
    why: 'it takes 32,766 rejections for one id, and a higher epoch is harmless until then',
    test: 'test/kafka/transaction/refused-aborts.test.ts',
  },
};

export const kip360: HistoricalBug = {
  id: 'KIP-360-any',
  until: '2.5',
  sentence: 'Any producer that requests an epoch bump gets it, even with a retired producer id.',
  promise: 'a fenced producer stays fenced',
  rules: { transaction: { mayRaiseEpoch: () => true } },
  unseen: { why: needsAllEpochs, test: transcripts },
};

export const kafka18019: HistoricalBug = {
  id: 'KAFKA-18019',
  until: '4.0',
  sentence:
    'A producer whose transactional id maps to another producer id takes a new id and continues.',
  promise: 'a fenced producer stays fenced',
  rules: {
    client: {
      checkTransactionError: (code) =>
        code === errorCode.invalidProducerIdMapping
          ? 'abortable'
          : transactionRules.checkTransactionError(code),
    },
  },
};
