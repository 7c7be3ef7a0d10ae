/** Historical bugs of the quorum: what is durable, what may be exposed, who may depose whom. */
import { kafkaRaftRules } from '../../kafka/raft/rules.ts';
import { type HistoricalBug, together } from './historical-bug.ts';

export const kafka10533: HistoricalBug = {
  id: 'KAFKA-10533',
  until: '2.8',
  sentence: 'Voters acknowledge records that they have not flushed.',
  promise: 'committed metadata survives a power loss',
  rules: { raft: { countsOnlyFlushed: () => false } },
};

export const kafka12619: HistoricalBug = {
  id: 'KAFKA-12619',
  until: '2.8',
  sentence: 'A leader exposes a high watermark before a record of its own epoch is committed.',
  promise: 'the high watermark of the quorum never decreases',
  rules: { raft: { mayExpose: () => true } },
};

export const kafka12460: HistoricalBug = {
  id: 'KAFKA-12460',
  until: '3.0',
  sentence:
    'A follower truncates the metadata log below its high watermark if the leader requests it.',
  promise: 'committed metadata is not lost',
  rules: { raft: { mayTruncate: () => true } },
  coveredBy: 'vote-for-any-log',
  unseen: {
    why: 'a correct leader never requests it; the rule only guards against another bug',
    test: 'test/kafka/raft/rules.test.ts',
  },
};

export const kafka15489: HistoricalBug = {
  id: 'KAFKA-15489',
  until: '3.7',
  sentence: 'A leader that is cut off from the majority never resigns.',
  promise: 'a controller that cannot commit resigns',
  rules: { raft: { checkQuorumTimeoutUs: () => null } },
};

export const kip996: HistoricalBug = {
  id: 'KIP-996',
  until: '4.0',
  sentence:
    'An isolated voter keeps raising its epoch and deposes a healthy leader when it returns.',
  promise: 'a healthy controller stays leader',
  rules: { raft: { electionBeginsAs: () => 'candidate' } },
};

export const forgottenVote: HistoricalBug = {
  id: 'forgotten-vote',
  until: 'synthetic',
  sentence: 'A voter forgets its vote when it restarts.',
  promise: 'one leader in an epoch',
  rules: { raft: { durable: (election) => ({ ...election, votedKey: null }) } },
};

export const kip853: HistoricalBug = {
  id: 'KIP-853',
  until: '3.9',
  sentence: 'A voter with a replaced disk keeps its old identity.',
  promise: 'committed metadata is not lost',
  rules: { raft: { isSameReplica: () => true } },
};

export const voteForAnyLog: HistoricalBug = {
  id: 'vote-for-any-log',
  until: 'synthetic',
  sentence: 'A voter votes for a candidate whose log is behind its own.',
  promise: 'committed metadata is not lost',
  rules: {
    raft: {
      grantsVote: (question) => kafkaRaftRules.grantsVote({ ...question, isUpToDate: true }),
    },
  },
};

/** With leaders that lack what was committed, what was a halt becomes a silent loss. */
export const kafka12460Together: HistoricalBug = together(
  {
    id: 'KAFKA-12460-any-leader',
    until: '3.0',
    sentence:
      'Voters elect a leader that lacks committed records, and the followers truncate those ' +
      'records.',
    promise: 'committed metadata is not lost',
  },
  [kafka12460, voteForAnyLog],
);

export const natsCutLog: HistoricalBug = {
  id: 'NATS-cut-log',
  until: 'NATS',
  sentence: 'A voter whose log was truncated on disk starts and votes as if nothing were missing.',
  promise: 'committed metadata is not lost',
  rules: { raft: { hasWhatItVouchedFor: () => true } },
};
