/**
 * What Ordeal has found in Apache Kafka 4.4.0. The values of `--bug`, the tables of the manual and
 * the lists of the tests all come from these records.
 */

import type { HistoricalBug, WrongRules } from './historical-bug.ts';

/**
 * A defect that Ordeal found in Apache Kafka. `rules` inject the same defect into Ordeal's own
 * broker, and `id` is also the name of the scenario that shows it.
 */
export interface KafkaFinding extends Omit<HistoricalBug, 'until'> {
  /** The name of its page in `scenarios/apache/findings`, if that is not its id. */
  readonly page?: string;
  /**
   * The severity. `designed` means that Kafka behaves so by design. Each `serious` finding has a
   * reproduction in `scenarios/apache/plain`, named like its page.
   */
  readonly grade: 'serious' | 'minor' | 'designed';
  readonly title: string;
  /** The finding's status in the Kafka project, if it is known there. */
  readonly upstream?: string;
  readonly harm: string;
  /** The conditions under which the defect occurs, such as "a full disk and a restart". */
  readonly needs: string;
  /** How the defect was found: by random faults, or by a plan written to test a suspicion. */
  readonly plan: 'generated' | 'scripted';
}

/**
 * One of two defects that together break a transaction's atomicity. It is harmless alone, so it is
 * not listed in `kafkaFindings`.
 */
export const uncommittedDecision: HistoricalBug = {
  id: 'uncommitted-decision',
  until: 'current',
  sentence:
    'A new transaction coordinator sends markers for a decision that is not replicated yet.',
  promise: 'a transaction is atomic',
  rules: { transaction: { awaitsLoadedRecords: () => false } },
};

const leadsUnregistered: WrongRules = { broker: { awaitsRegistration: () => false } };

/** The defects found in Apache Kafka, the most harmful first. */
export const kafkaFindings: readonly KafkaFinding[] = [
  {
    id: 'full-disk-recovery',
    grade: 'serious',
    title: 'A restart on a full disk',
    harm: 'Acknowledged records are deleted, even with three replicas whose disks fill together.',
    needs: 'a full disk and a restart, since 4.0',
    plan: 'generated',
    sentence: 'A write that fails during recovery empties a segment of a partition or of metadata.',
    promise: 'an acknowledged write is durable',
    rules: {
      log: { keepsSegmentAfterFailedWrite: () => false },
      // A Kafka controller does not store how far it had committed, so it cannot notice the loss
      // and starts with the emptied metadata log.
      raft: { keepsSegmentAfterFailedWrite: () => false, hasWhatItVouchedFor: () => true },
    },
  },
  {
    id: 'offline-partition-marker',
    grade: 'serious',
    title: 'A partition without a leader misses its marker',
    upstream: 'its cause is known upstream',
    harm: 'Committed records are lost, aborted records are read, or consumers stop.',
    needs: 'a partition without a leader when a transaction ends, since 4.3',
    plan: 'generated',
    sentence: 'A transaction completes without a marker in a partition that has no leader.',
    promise: 'a transaction is atomic',
    rules: { transaction: { markerAwaitsLeader: () => false } },
  },
  {
    id: 'inherited-topic-settings',
    grade: 'serious',
    title: 'A topic inherits the settings of a deleted topic',
    upstream: 'fixed in a fork',
    harm: "Acknowledged records are deleted by another topic's retention.",
    needs:
      "a topic name that is used again, and a clean restart soon after the first topic's creation and deletion, since 3.8",
    plan: 'generated',
    sentence: 'A restarted node gives a topic the settings of a deleted topic of the same name.',
    promise: 'a topic without a setting uses the default',
    rules: { broker: { clearsReplayedSettings: (isInSnapshot) => isInSnapshot } },
  },
  {
    id: 'restarted-coordinator',
    page: 'torn-transaction',
    grade: 'serious',
    title: 'A torn transaction',
    harm: '`read_committed` consumers get a part of a transaction.',
    needs:
      'a coordinator that crashes with an unreplicated decision, and restarts within its session',
    plan: 'scripted',
    sentence:
      'A coordinator that restarts within its session commits a transaction that its successor aborts.',
    promise: 'a transaction is atomic',
    rules: { ...uncommittedDecision.rules, ...leadsUnregistered },
    together: [uncommittedDecision.id, 'leads-unregistered'],
  },
  {
    id: 'leads-unregistered',
    grade: 'serious',
    title: 'A restarted broker writes over a committed offset',
    harm: 'In-sync replicas differ, and an acknowledged offset commit is lost.',
    needs: "a power loss, a restart within the broker's session, and a short group session",
    plan: 'generated',
    sentence: "A restarted broker leads its predecessor's partitions before it is registered.",
    promise: 'one process leads in each epoch',
    rules: leadsUnregistered,
  },
  {
    id: 'aborted-share-window',
    grade: 'serious',
    title: 'An aborted transaction stops a share group',
    harm: "A partition is not consumed until an operator moves the group's offset.",
    needs: 'more aborted records than record locks, and no fault',
    plan: 'generated',
    sentence:
      'Aborted records that fill the record locks of a read_committed share group stop its delivery.',
    promise: 'a share group keeps consuming',
    rules: { share: { passesAbortedRecords: () => false } },
  },
  {
    id: 'deleted-share-gap',
    grade: 'serious',
    title: 'Deleted records stop a share group',
    harm: 'A partition is not consumed, and the broker floods its log.',
    needs: 'a broker crash, and the deletion of records that were locked',
    plan: 'generated',
    sentence: 'A share group keeps fetching a deleted offset that its stored state lacks.',
    promise: 'a share group keeps consuming',
    rules: { share: { skipsDeletedGap: () => false } },
  },
  {
    id: 'converts-in-rebalance',
    grade: 'serious',
    title: 'A conversion to KIP-848 gives a partition two owners',
    harm: 'Records are processed twice, and a commit is overwritten.',
    needs: 'a slow rebalance listener during the conversion',
    plan: 'scripted',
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
    grade: 'serious',
    title: 'A static member leaves partitions without an owner',
    harm: 'Partitions are not consumed until the next rebalance.',
    needs:
      'a static member that crashes in a cooperative rebalance, and returns within its session',
    plan: 'scripted',
    sentence: 'A static member that had to rejoin, or wants other topics, gets its old assignment.',
    promise: 'every partition has an owner',
    rules: { classic: { outdatedReturnRebalances: () => false } },
  },
  {
    id: 'unread-transaction-log',
    grade: 'minor',
    title: 'A failed read makes a coordinator forget its transactions',
    harm: '`read_committed` consumers stop at an open transaction.',
    needs: 'a read error while the coordinator loads its log',
    plan: 'generated',
    sentence: 'A transaction coordinator that fails to read its log serves without the rest of it.',
    promise: 'no transaction hangs',
    rules: { transaction: { repeatsFailedLoad: () => false } },
  },
  {
    id: 'reverted-static-member',
    grade: 'minor',
    title: 'A timed-out write fences a static member',
    harm: 'A consumer gets a fatal error, and must be restarted.',
    needs:
      'a static member that returns while `__consumer_offsets` stalls for 5 s, and a rebalance',
    plan: 'generated',
    sentence: 'A static member loses the new id that it uses, when the write of that id times out.',
    promise: 'only a second instance fences a static member',
    rules: { classic: { keepsToldMemberId: () => false } },
  },
  {
    id: 'misnumbered-records',
    grade: 'minor',
    title: 'One misnumbered record hides others',
    harm: 'Consumers skip acknowledged records.',
    needs: 'a faulty producer',
    plan: 'scripted',
    sentence: 'Uncompressed records keep the wrong offsets that a faulty producer gave them.',
    promise: 'a consumer reads every record',
    rules: { log: { renumbers: (isCompressed) => isCompressed } },
  },
  {
    id: 'late-share-initialization',
    grade: 'minor',
    title: "A late request erases a share group's state",
    upstream: 'known upstream',
    harm: 'Accepted records are delivered again.',
    needs: 'a request that arrives after its retry',
    plan: 'scripted',
    sentence: "A late InitializeShareGroupState request erases a share group's state.",
    promise: 'an accepted record is not delivered again',
    rules: { share: { ignoresRepeatedInitialization: () => false } },
  },
  {
    id: 'stale-offsets',
    grade: 'minor',
    title: 'A new coordinator returns an older offset',
    harm: 'A committed offset seems to go back for seconds.',
    needs: 'an OffsetFetch without `require_stable`',
    plan: 'scripted',
    sentence:
      'A new group coordinator returns older offsets to an OffsetFetch without require_stable.',
    promise: 'a fetched offset is not rolled back',
    rules: { group: { offsetFetchAwaitsLoadedRecords: () => false } },
  },
  {
    id: 'late-duplicate-produce',
    grade: 'minor',
    title: 'A late duplicate makes the next transaction fail',
    harm: 'One transaction must be aborted.',
    needs: 'transaction protocol 1, and a request that arrives after its retry',
    plan: 'generated',
    sentence: 'A duplicate batch that arrives between two transactions makes the second one fail.',
    promise: 'a batch in sequence is accepted',
    rules: { log: { keepsEarliestSequence: () => true } },
  },
  {
    id: 'unsynced-metadata',
    grade: 'minor',
    title: 'A single controller commits before it syncs',
    harm: 'A broker exits once.',
    needs: 'a failed `fsync`',
    plan: 'scripted',
    sentence: 'A single controller commits a metadata record before it is on its disk.',
    promise: 'committed metadata is durable',
    rules: { raft: { soleVoterAwaitsFlush: () => false } },
  },
  {
    id: 'abandoned-join',
    grade: 'designed',
    title: 'A late join gives a partition two owners',
    harm: 'The old owner learns of it at its next heartbeat.',
    needs: 'a request that arrives after its retry',
    plan: 'scripted',
    sentence:
      'A KIP-848 join that its member has abandoned frees the partitions that it still reads.',
    promise: 'a partition has one owner',
    rules: { consumer: { rejectsAbandonedJoin: () => false } },
  },
  {
    id: 'future-transaction',
    grade: 'designed',
    title: 'A transaction stays open',
    harm: "`read_committed` consumers wait beyond the transaction's timeout.",
    needs: 'a clock that was ahead',
    plan: 'scripted',
    sentence:
      'A transaction that began while a clock was ahead stays open until that time has come.',
    promise: 'no transaction hangs',
    rules: { transaction: { timesOut: (openMs, timeoutMs) => openMs > timeoutMs } },
  },
];

/** The path of a finding's page within the package. Undefined if no finding has this id. */
export function pageOfFinding(id: string): string | undefined {
  const finding = kafkaFindings.find((one) => one.id === id);
  return finding && `scenarios/apache/findings/${finding.page ?? id}.md`;
}
