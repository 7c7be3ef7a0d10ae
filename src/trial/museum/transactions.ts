/** Exhibits of transactions: coordinators, markers, offsets that count with them. */

import { transactionRules } from '../../kafka/client/transact/transaction-rules.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { Exhibit } from './exhibit.ts';

const asOfFirstProtocol = {
  acceptsMarker: ({ knownEpoch, producerEpoch }: { knownEpoch: number; producerEpoch: number }) =>
    producerEpoch >= knownEpoch,
};

export const kafka6119: Exhibit = {
  id: 'KAFKA-6119',
  until: '0.11.0.2',
  sentence: 'A transaction that is aborted for its time-out leaves its producer the epoch it has.',
  promise: 'nothing of an aborted transaction counts',
  rules: { transaction: { fencingEpoch: (epoch) => epoch }, log: asOfFirstProtocol },
};

export const kafka14884: Exhibit = {
  id: 'KAFKA-14884',
  until: '3.6',
  sentence: 'A leader takes a batch of a transaction without asking whether that is open.',
  promise: 'no transaction hangs',
  rules: { log: { demandsVerification: () => false } },
};

export const kafka17754: Exhibit = {
  id: 'KAFKA-17754',
  until: '4.0',
  sentence: 'All transactions of a producer have one epoch, and a delayed EndTxn ends a later one.',
  promise: 'a transaction counts as a whole, or not at all',
  rules: { transaction: { epochAfterEnd: (epoch) => epoch }, log: asOfFirstProtocol },
};

export const kafka19446: Exhibit = {
  id: 'KAFKA-19446',
  until: '4.2',
  sentence: 'A late marker ends the transaction that came after its own.',
  promise: 'a transaction counts as a whole, or not at all',
  rules: { log: asOfFirstProtocol },
};

export const kafka19999: Exhibit = {
  id: 'KAFKA-19999',
  until: '4.2',
  sentence: 'A marker that is sent again is refused as a late one, and its transaction never ends.',
  promise: 'no transaction hangs',
  rules: {
    log: {
      acceptsMarker: ({ knownEpoch, producerEpoch, transactionVersion }) =>
        transactionVersion < 2 ? producerEpoch >= knownEpoch : producerEpoch > knownEpoch,
    },
    transaction: { settlesMarker: (code) => code === errorCode.none },
  },
};

export const kafka18464: Exhibit = {
  id: 'KAFKA-18464',
  until: '4.0',
  sentence: 'Who aborts an empty transaction before the last one has its markers is fenced.',
  promise: 'a producer that was not fenced goes on',
  rules: {
    transaction: {
      codeOfEarlyEnd: (clientVersion) =>
        clientVersion < 2 ? errorCode.concurrentTransactions : errorCode.producerFenced,
    },
  },
};

export const kafka5376: Exhibit = {
  id: 'KAFKA-5376',
  until: '0.11',
  sentence: 'A fetch that has waited is not told which of its records were aborted.',
  promise: 'readers of committed records see no others',
  rules: { replication: { tellsAborted: (hasWaited) => !hasWaited } },
};

export const kafka9346: Exhibit = {
  id: 'KAFKA-9346',
  until: '2.5',
  sentence: 'Who takes over a partition is told its offset while a transaction may yet change it.',
  promise: 'each record has one result',
  rules: { group: { hidesUnstable: () => false } },
};

export const kafka17507: Exhibit = {
  id: 'KAFKA-17507',
  until: '4.0',
  sentence: 'The marker of a transaction is answered before its offsets can be read.',
  promise: 'each record has one result',
  rules: { group: { markerAwaitsOffsets: () => false } },
};

export const kafka19163: Exhibit = {
  id: 'KAFKA-19163',
  until: '4.1',
  sentence: 'A group that nobody uses is taken away with the offsets of an open transaction.',
  promise: 'what is committed stays',
  rules: { group: { sparesStaged: () => false } },
};

export const redpanda31483: Exhibit = {
  id: 'Redpanda-31483',
  until: 'Redpanda',
  sentence: 'An offset of a transaction replaces one that was committed after it.',
  promise: 'what is committed does not go back',
  rules: { group: { takesEffect: () => true } },
};

export const redpanda6018: Exhibit = {
  id: 'Redpanda-6018',
  until: 'Redpanda',
  sentence: 'Which partitions belong to an open transaction only its coordinator remembers.',
  promise: 'a transaction counts as a whole, or not at all',
  rules: { transaction: { addsAreStored: () => false } },
};

const needsAllEpochs = 'it takes 32,766 transactions of one id';
const transcripts = 'test/kafka/transaction/transcripts.test.ts';

export const kafka20090: Exhibit = {
  id: 'KAFKA-20090',
  until: '4.3',
  sentence: 'A producer whose epochs are used up gets no other id, and its transaction stays open.',
  promise: 'no transaction hangs',
  rules: { transaction: { isExhausted: () => false } },
  unseen: { why: needsAllEpochs, test: transcripts },
};

export const kafka19367: Exhibit = {
  id: 'KAFKA-19367',
  until: '4.1',
  sentence: 'An abort for a successor raises the epoch twice, in the end beyond what a log holds.',
  promise: 'no transaction hangs',
  rules: { transaction: { fencingEpoch: (epoch) => epoch + 2 } },
  unseen: { why: needsAllEpochs, test: transcripts },
};

export const kafka20310Next: Exhibit = {
  id: 'KAFKA-20310-next',
  until: '4.3',
  sentence:
    'The next producer id is told and not stored, and the next coordinator does not know it.',
  promise: 'a producer that was not fenced goes on',
  rules: { transaction: { storedNextProducerId: () => -1 } },
  unseen: { why: needsAllEpochs, test: transcripts },
};

export const kafka9666: Exhibit = {
  id: 'KAFKA-9666',
  until: '2.6',
  sentence: 'Each abort that the log of transactions refuses uses up an epoch of its producer.',
  promise: 'no transaction hangs',
  rules: { transaction: { keepsRefusedEpoch: () => true } },
  unseen: {
    why: 'it takes 32,766 refusals for one id, and until then a higher epoch does no harm',
    test: 'test/kafka/transaction/refused-aborts.test.ts',
  },
};

export const kip360: Exhibit = {
  id: 'KIP-360-any',
  until: '2.5',
  sentence: 'Whoever asks for a higher epoch gets it, also a producer of an id that was given up.',
  promise: 'a fenced producer stays fenced',
  rules: { transaction: { mayRaiseEpoch: () => true } },
  unseen: { why: needsAllEpochs, test: transcripts },
};

export const kafka18019: Exhibit = {
  id: 'KAFKA-18019',
  until: '4.0',
  sentence: 'A producer whose id its coordinator maps to another one takes a new id and goes on.',
  promise: 'a fenced producer stays fenced',
  rules: {
    client: {
      judgeTransactionError: (code) =>
        code === errorCode.invalidProducerIdMapping
          ? 'abortable'
          : transactionRules.judgeTransactionError(code),
    },
  },
};
