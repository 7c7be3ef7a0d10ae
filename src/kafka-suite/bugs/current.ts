/**
 * Where Ordeal's broker is safer than the current Apache Kafka. Each switches to Kafka's behaviour.
 */

import { type HistoricalBug, together } from './historical-bug.ts';

const until = 'current';

const uncommittedDecision: HistoricalBug = {
  id: 'uncommitted-decision',
  until,
  sentence:
    'A new transaction coordinator sends markers for a decision that is not replicated yet.',
  promise: 'a transaction is atomic',
  rules: { transaction: { awaitsLoadedRecords: () => false } },
};

const leadsUnregistered: HistoricalBug = {
  id: 'leads-unregistered',
  until,
  sentence: "A restarted broker leads its predecessor's partitions before it is registered.",
  promise: 'one process leads in each epoch',
  rules: { broker: { awaitsRegistration: () => false } },
};

const others: HistoricalBug[] = [
  {
    id: 'misnumbered-records',
    until,
    sentence: 'Uncompressed records keep the wrong offsets that a faulty producer gave them.',
    promise: 'a consumer reads every record',
    rules: { log: { renumbers: (isCompressed) => isCompressed } },
  },
  {
    id: 'abandoned-join',
    until,
    sentence:
      'A KIP-848 join that its member has abandoned frees the partitions that it still reads.',
    promise: 'a partition has one owner',
    rules: { consumer: { rejectsAbandonedJoin: () => false } },
  },
  {
    id: 'converts-in-rebalance',
    until,
    sentence:
      'A classic group becomes a consumer group during a rebalance, with its last assignment.',
    promise: 'a partition has one owner',
    rules: {
      group: { convertsInRebalance: () => true },
      consumer: { convertsRevocations: () => false },
    },
  },
  {
    id: 'outdated-static-member',
    until,
    sentence: 'A static member that had to rejoin, or wants other topics, gets its old assignment.',
    promise: 'every partition has an owner',
    rules: { classic: { outdatedReturnRebalances: () => false } },
  },
  {
    id: 'reverted-static-member',
    until,
    sentence: 'A static member loses the new id that it uses, when the write of that id times out.',
    promise: 'only a second instance fences a static member',
    rules: { classic: { keepsToldMemberId: () => false } },
  },
  {
    id: 'future-transaction',
    until,
    sentence:
      'A transaction that began while a clock was ahead stays open until that time has come.',
    promise: 'no transaction hangs',
    rules: { transaction: { timesOut: (openMs, timeoutMs) => openMs > timeoutMs } },
  },
  {
    id: 'aborted-share-window',
    until,
    sentence:
      'Aborted records that fill the record locks of a read_committed share group stop its delivery.',
    promise: 'a share group keeps consuming',
    rules: { share: { passesAbortedRecords: () => false } },
  },
  {
    id: 'deleted-share-gap',
    until,
    sentence: 'A share group keeps fetching a deleted offset that its stored state lacks.',
    promise: 'a share group keeps consuming',
    rules: { share: { skipsDeletedGap: () => false } },
  },
  {
    id: 'full-disk-recovery',
    until,
    sentence: 'A write that fails during recovery empties a segment of a partition or of metadata.',
    promise: 'an acknowledged write is durable',
    rules: {
      log: { keepsSegmentAfterFailedWrite: () => false },
      // Kafka has no record of what a controller has committed, so it starts with the empty log.
      raft: { keepsSegmentAfterFailedWrite: () => false, hasWhatItVouchedFor: () => true },
    },
  },
  {
    id: 'late-share-initialization',
    until,
    sentence: "A late InitializeShareGroupState request erases a share group's state.",
    promise: 'an accepted record is not delivered again',
    rules: { share: { ignoresRepeatedInitialization: () => false } },
  },
  {
    id: 'stale-offsets',
    until,
    sentence:
      'A new group coordinator returns older offsets to an OffsetFetch without require_stable.',
    promise: 'a fetched offset is not rolled back',
    rules: { group: { offsetFetchAwaitsLoadedRecords: () => false } },
  },
  {
    id: 'unsynced-metadata',
    until,
    sentence: 'A single controller commits a metadata record before it is on its disk.',
    promise: 'committed metadata is durable',
    rules: { raft: { soleVoterAwaitsFlush: () => false } },
  },
  {
    id: 'offline-partition-marker',
    until,
    sentence: 'A transaction completes without a marker in a partition that has no leader.',
    promise: 'a transaction is atomic',
    rules: { transaction: { markerAwaitsLeader: () => false } },
  },
  {
    id: 'inherited-topic-settings',
    until,
    sentence: 'A restarted node gives a topic the settings of a deleted topic of the same name.',
    promise: 'a topic without a setting uses the default',
    rules: { broker: { clearsReplayedSettings: (isInSnapshot) => isInSnapshot } },
  },
  {
    id: 'unread-transaction-log',
    until,
    sentence: 'A transaction coordinator that fails to read its log serves without the rest of it.',
    promise: 'no transaction hangs',
    rules: { transaction: { repeatsFailedLoad: () => false } },
  },
  {
    id: 'late-duplicate-produce',
    until,
    sentence: 'A duplicate batch that arrives between two transactions makes the second one fail.',
    promise: 'a batch in sequence is accepted',
    rules: { log: { keepsEarliestSequence: () => true } },
  },
];

/** No part of `current-kafka`: Kafka's OffsetFetch returns nothing above the high watermark. */
export const uncommittedOffsets: HistoricalBug = {
  id: 'uncommitted-offsets',
  until,
  sentence: 'A new group coordinator serves offsets and groups that are not replicated yet.',
  promise: 'a fetched offset is not rolled back',
  rules: { group: { awaitsLoadedRecords: () => false } },
};

const pair = [uncommittedDecision, leadsUnregistered];

export const currentBugs: readonly HistoricalBug[] = [
  ...pair,
  together(
    {
      id: 'restarted-coordinator',
      until,
      sentence:
        'A coordinator that restarts within its session commits a transaction that its successor aborts.',
      promise: 'a transaction is atomic',
    },
    pair,
  ),
  ...others,
  together(
    {
      id: 'current-kafka',
      until,
      sentence: 'All differences of the current Kafka apply at once.',
      promise: 'those of its parts',
    },
    [...pair, ...others],
  ),
];
