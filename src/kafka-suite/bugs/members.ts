/** Historical bugs of members of groups: what they claim, commit, give up, and how they go. */
import type { HistoricalBug } from './historical-bug.ts';

const readsAll = 'a group reads every record and rereads only uncommitted ones';

export const kafka13419: HistoricalBug = {
  id: 'KAFKA-13419',
  until: '3.2',
  sentence:
    'A member that missed its assignment claims its old partitions under the newest generation.',
  promise: 'a partition has one owner in a group',
  rules: { client: { claimedGeneration: ({ joined }) => joined } },
};

export const kafka14639: HistoricalBug = {
  id: 'KAFKA-14639',
  until: '3.5',
  sentence: 'A cooperative assignor reassigns a partition before its owner has revoked it.',
  promise: 'a partition has one owner in a group',
  rules: { client: { mayTakeOverAtOnce: () => true } },
};

export const kafka16198: HistoricalBug = {
  id: 'KAFKA-16198',
  until: '3.8',
  sentence:
    'A member that does not know one topic yet gives up its partitions of the other topics.',
  promise: 'a partition moves only when it must',
  rules: { client: { revokesWhileWaitingForMetadata: () => true } },
  unseen: {
    why: 'the needlessly revoked partitions are assigned again, and nothing is lost',
    test: 'test/kafka/client/group/consumer-membership.test.ts',
  },
};

export const kafka19233Client: HistoricalBug = {
  id: 'KAFKA-19233-client',
  until: '4.2',
  sentence: 'A fenced member rejoins with the epoch in which it was fenced.',
  promise: 'every subscribed member gets an assignment',
  rules: { client: { epochAfterFencing: (epoch) => epoch } },
};

export const kafka14196: HistoricalBug = {
  id: 'KAFKA-14196',
  until: '3.3',
  sentence:
    'A consumer keeps reading a partition while the commit before its revocation is in flight.',
  promise: readsAll,
  rules: { client: { readsWhileRevoking: () => true } },
};

export const kafka2942: HistoricalBug = {
  id: 'KAFKA-2942',
  until: '0.10',
  sentence: 'Prefetched records are committed although the application never received them.',
  promise: readsAll,
  rules: { client: { committable: ({ fetched }) => fetched } },
};

export const kafka17734: HistoricalBug = {
  id: 'KAFKA-17734',
  until: '4.0',
  sentence: 'close() waits indefinitely for an unresponsive coordinator.',
  promise: 'close() returns within its timeout',
  rules: { client: { closeIsBounded: () => false } },
};

export const sessionFromAnswer: HistoricalBug = {
  id: 'session-from-answer',
  until: 'synthetic',
  sentence: 'A member measures its session from the heartbeat response instead of the request.',
  promise: 'a partition has one owner in a group',
  rules: { client: { sessionStart: ({ answeredUs }) => answeredUs } },
  unseen: {
    why:
      'the member is wrong only while a response is in flight, and ownership during that ' +
      'time is excused',
    test: 'test/kafka/client/group/classic-membership.test.ts',
  },
};
