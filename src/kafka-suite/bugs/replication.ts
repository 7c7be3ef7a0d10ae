/**
 * Historical bugs of replication: where followers cut, who may join an ISR, what a leader may
 * count.
 */
import { errorCode } from '../../kafka/protocol/errors.ts';
import { kafkaReplicationRules } from '../../kafka/replication/rules.ts';
import type { HistoricalBug } from './historical-bug.ts';

const right = kafkaReplicationRules;

export const kip101: HistoricalBug = {
  id: 'KIP-101',
  until: '0.11',
  sentence:
    'A replica that becomes a follower truncates its log to its own, lagging high watermark.',
  promise: 'an acknowledged record is not lost',
  rules: {
    replication: {
      truncationOnBecomingFollower: (highWatermark, logEndOffset) =>
        highWatermark < logEndOffset ? highWatermark : null,
    },
  },
};

export const kip279Once: HistoricalBug = {
  id: 'KIP-279-once',
  until: '2.0',
  sentence: 'A follower checks for divergence only once and trusts the rest of its log.',
  promise: 'replicas agree below the high watermark',
  rules: {
    replication: {
      lastFetchedEpoch: (latestEpoch, truncated) => (truncated ? -1 : latestEpoch),
    },
  },
};

export const kip279Cut: HistoricalBug = {
  id: 'KIP-279-cut',
  until: '2.0',
  sentence:
    "A follower truncates to the leader's end offset for an epoch without checking that it " +
    'has that epoch.',
  promise: 'replicas agree below the high watermark',
  rules: {
    replication: {
      truncationOnDivergence: (leaderEnd, _ownEnd, logEndOffset) =>
        Math.min(leaderEnd.endOffset, logEndOffset),
    },
  },
};

export const kip279Epoch: HistoricalBug = {
  id: 'KIP-279-epoch',
  until: '2.0',
  sentence: 'A leader compares only log lengths, not the epochs of the last records.',
  promise: 'replicas agree below the high watermark',
  rules: {
    replication: {
      diverges: (_lastFetchedEpoch, fetchOffset, leaderEnd) => leaderEnd.endOffset < fetchOffset,
    },
  },
};

export const kafka7128: HistoricalBug = {
  id: 'KAFKA-7128',
  until: '2.0.1',
  sentence:
    "A follower joins the ISR at the high watermark, below the start of the leader's epoch.",
  promise: 'every electable replica has all committed records',
  rules: {
    replication: {
      mayJoinIsr: (candidate) => right.mayJoinIsr({ ...candidate, leaderEpochStart: 0 }),
    },
  },
};

export const kip320: HistoricalBug = {
  id: 'KIP-320',
  until: '2.1',
  sentence: 'Requests are not fenced by leader epoch: a stale follower moves the high watermark.',
  promise: 'every ISR member has all records below the high watermark',
  rules: { replication: { epochError: () => errorCode.none } },
};

export const kafka18991: HistoricalBug = {
  id: 'KAFKA-18991',
  until: '4.0.1',
  sentence: 'A follower applies a fetch response that it requested under an earlier leader.',
  promise: 'no replica truncates below the high watermark',
  rules: { replication: { acceptsAnswer: () => true } },
};

export const kafka14704: HistoricalBug = {
  id: 'KAFKA-14704',
  until: '3.4.1',
  sentence: 'A follower adopts the high watermark of a response that tells it to truncate.',
  promise: 'consumers read only committed records',
  rules: {
    replication: {
      followerHighWatermark: (own, leaders, logEndOffset) =>
        right.followerHighWatermark(own, leaders, logEndOffset, false),
    },
  },
};

export const kafka9835: HistoricalBug = {
  id: 'KAFKA-9835',
  until: '2.5.1',
  sentence: 'Consumers read beyond the high watermark while an append is in progress.',
  promise: 'consumers read only committed records',
  rules: { replication: { readLimit: (offsets) => offsets.logEndOffset } },
};

export const kafka9807: HistoricalBug = {
  id: 'KAFKA-9807',
  until: '2.5',
  sentence:
    'Consumers with read_committed read to the high watermark, beyond the last stable offset.',
  promise: 'read_committed consumers never read aborted records',
  rules: {
    replication: {
      readLimit: (offsets, fromFollower) => right.readLimit(offsets, fromFollower, false),
    },
  },
};

export const kafka2477: HistoricalBug = {
  id: 'KAFKA-2477',
  until: '0.9',
  sentence: 'A follower that gets OFFSET_OUT_OF_RANGE at its own log end discards its log.',
  promise: 'a committed record stays on the replicas that have it',
  rules: {
    log: { isInRange: (from, logStart, logEnd) => from >= logStart && from < logEnd },
    replication: { onOutOfRange: (leaderStart) => ({ kind: 'start-over', at: leaderStart }) },
  },
};

export const kafka15583: HistoricalBug = {
  id: 'KAFKA-15583',
  until: '4.0',
  sentence: 'The high watermark moves while the ISR is below min.insync.replicas.',
  promise: 'a committed record is on min.insync.replicas machines',
  rules: { replication: { mayAdvanceHighWatermark: () => true } },
};

export const kip497: HistoricalBug = {
  id: 'KIP-497',
  until: '2.7',
  sentence: 'A proposed member of the ISR counts only once it is committed.',
  promise: 'every ISR member has all records below the high watermark',
  rules: { replication: { maximalIsr: (committed) => committed } },
};

export const kip497Shrink: HistoricalBug = {
  id: 'KIP-497-shrink',
  until: '2.7',
  sentence: 'A member whose removal was proposed no longer counts before that is committed.',
  promise: 'every ISR member has all records below the high watermark',
  rules: { replication: { maximalIsr: (committed, proposed) => proposed ?? committed } },
};

export const kip903Join: HistoricalBug = {
  id: 'KIP-903-join',
  until: '3.5',
  sentence:
    'A leader proposes an ISR member by broker id, without checking the broker epoch of ' +
    'its fetch.',
  promise: 'every electable replica has all committed records',
  rules: {
    replication: {
      mayJoinIsr: (candidate) =>
        right.mayJoinIsr({
          ...candidate,
          brokerEpoch: candidate.broker?.epoch ?? candidate.brokerEpoch,
        }),
      proposedBrokerEpoch: () => -1,
    },
  },
};

export const kip903Fetch: HistoricalBug = {
  id: 'KIP-903-fetch',
  until: '3.5',
  sentence:
    "A late fetch from a follower's previous incarnation updates the leader's state for " +
    'that follower.',
  promise: 'every electable replica has all committed records',
  rules: { replication: { acceptsFetchOf: () => true } },
};

export const kip841Join: HistoricalBug = {
  id: 'KIP-841-join',
  until: '3.3',
  sentence: 'Fenced and stopping brokers join the ISR.',
  promise: 'every electable replica is alive',
  rules: {
    replication: {
      mayJoinIsr: (candidate) =>
        right.mayJoinIsr({
          ...candidate,
          broker: candidate.broker && {
            ...candidate.broker,
            fenced: false,
            inControlledShutdown: false,
          },
        }),
    },
    controller: { mayJoinIsr: () => true },
  },
};

export const kafka13091: HistoricalBug = {
  id: 'KAFKA-13091',
  until: '3.1',
  sentence: 'A committed shrink of the ISR does not move the high watermark.',
  promise: 'a send with acks=all completes',
  rules: { replication: { recomputesOnIsrCommit: () => false } },
};

export const rocketmq8239: HistoricalBug = {
  id: 'RocketMQ-8239',
  until: 'RocketMQ',
  sentence: 'A leader counts and exposes records before the flush that flush.messages requires.',
  promise: 'a record acknowledged after a required flush survives any power loss',
  rules: { replication: { toldEnd: (_held, logEndOffset) => logEndOffset } },
};

export const natsLazySync: HistoricalBug = {
  id: 'NATS-lazy-sync',
  until: 'NATS',
  sentence: 'The broker does not wait for the flush that flush.messages requires.',
  promise: 'a record acknowledged after a required flush survives any power loss',
  rules: { replication: { waitsForFlush: () => false } },
};
