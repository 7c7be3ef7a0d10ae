/** Historical bugs of the client: sequences, epochs, what an answer says. */
import { clientRules } from '../../kafka/client/rules.ts';
import { type HistoricalBug, together } from './historical-bug.ts';

export const kafka12152: HistoricalBug = {
  id: 'KAFKA-12152',
  until: '2.7.1',
  sentence: 'After an epoch bump, idle partitions keep their old sequence numbers.',
  promise: "an idempotent producer's send succeeds once the cluster is healthy",
  rules: { client: { sequenceAfterEpochBump: (nextSequence) => nextSequence } },
};

export const kafka8710: HistoricalBug = {
  id: 'KIP-360',
  until: '2.5',
  sentence: 'A producer never recovers after the brokers lose its state.',
  promise: "an idempotent producer's send succeeds once the cluster is healthy",
  rules: { client: { mayRenumber: () => false } },
};

export const kafka14034: HistoricalBug = {
  id: 'KAFKA-14034',
  until: '3.3',
  sentence: 'A producer renumbers its batches while some of them are in flight.',
  promise: "an idempotent producer's records are stored once",
  rules: { client: { mayRenumber: () => true } },
};

export const kafka12257: HistoricalBug = {
  id: 'KAFKA-12257',
  until: '3.2',
  sentence:
    'A client applies the leader epochs of a deleted topic to a new topic of the same name.',
  promise: 'a client finds the leader of a recreated topic',
  rules: {
    client: {
      isOutdatedLeader: (offer) => clientRules.isOutdatedLeader({ ...offer, sameTopicId: true }),
    },
  },
};

export const firstBatchesTogether: HistoricalBug = {
  id: 'KAFKA-14359-together',
  until: "Java's client",
  sentence:
    "A producer's first batches are in flight together, so a leader that does not know the " +
    'producer can reject the first and accept a later one.',
  promise: "an idempotent producer's send succeeds once the cluster is healthy",
  rules: { client: { firstBatchTravelsAlone: () => false } },
  coveredBy: 'KAFKA-14359-renumbered',
  unseen: {
    why: 'the overtaken batch is dropped: its send fails, and order is preserved',
    test: 'test/kafka/client/produce/partition-queue.test.ts',
  },
};

export const overtakenRenumbered: HistoricalBug = {
  id: 'KAFKA-14359-renumbered',
  until: 'synthetic',
  sentence: 'An overtaken batch is renumbered and stored after batches that were sent later.',
  promise: "an idempotent producer's records are stored in order",
  rules: { client: { isOvertaken: () => false } },
  coveredBy: 'KAFKA-14359-together',
};

export const kafka14359: HistoricalBug = together(
  {
    id: 'KAFKA-14359',
    until: 'synthetic',
    sentence:
      "A producer's first batches are in flight together, and an overtaken one is renumbered.",
    promise: "an idempotent producer's records are stored in order",
  },
  [firstBatchesTogether, overtakenRenumbered],
);

export const failedInDoubt: HistoricalBug = {
  id: 'failed-in-doubt',
  until: 'synthetic',
  sentence:
    'A client treats every error as a definite failure, although the record may have been ' +
    'written.',
  promise: 'a failed send is not stored',
  rules: { client: { attemptOutcome: () => 'not-written' } },
};

export const lostIsRefused: HistoricalBug = {
  id: 'lost-is-refused',
  until: 'synthetic',
  sentence: 'A client treats a request without a response as one that never arrived.',
  promise: "a failed send is not stored, and an idempotent producer's records are stored once",
  rules: { client: { outcomeWithoutAnswer: () => 'not-written' } },
};

export const sequenceBeyondItsSpace: HistoricalBug = {
  id: 'sequence-without-end',
  until: 'synthetic',
  sentence: 'Sequence numbers do not wrap to 0 after 2147483647.',
  promise: "an idempotent producer's send succeeds once the cluster is healthy",
  rules: { client: { sequenceAfter: (sequence, count) => sequence + count } },
  unseen: {
    why: 'it takes 2,147,483,648 records from one producer to one partition',
    test: 'test/kafka/client/produce/partition-queue.test.ts',
  },
};
