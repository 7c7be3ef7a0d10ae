/** The excuses of this subject's checks. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const processHeldUp: Excuse = {
  name: 'process-held-up',
  reason: "The node's process was paused or blocked by its disk, so it could not act in time.",
  scope: 'Deadlines of that process, extended by the time for which it was held up.',
};

export const slowClock: Excuse = {
  name: 'slow-clock',
  reason: "The node's clock ran slow, so its timers fired late.",
  scope: 'Deadlines of that node, stretched by the lowest rate that its clock has had.',
};

export const heldAtDelayPoint: Excuse = {
  name: 'held-at-delay-point',
  reason:
    'The `append-acknowledged` delay point held the response after the request had completed.',
  scope: 'Produce responses, once that point has fired, for at most its longest hold.',
};

export const joinedEarlierBatch: Excuse = {
  name: 'joined-earlier-batch',
  reason: 'The record joined a batch from before the cluster healed, and expired with it.',
  scope: 'Sends that fail at the same moment as an earlier send of the same producer and topic.',
};

export const topicGone: Excuse = {
  name: 'topic-gone',
  reason: 'The topic, or a partition that it once had, was deleted.',
  scope:
    "Sends and members' transactional commits after the deletion, and the built-in clients' " +
    'requests for metadata and records.',
};

export const producerStateLost: Excuse = {
  name: 'producer-state-lost',
  reason:
    "An unclean election can lose the batches before an idempotent producer's next one, which " +
    'the new leader then rejects.',
  scope: 'Sends to a topic after one of its partitions had such an election.',
};

export const fencedByPredecessor: Excuse = {
  name: 'fenced-by-predecessor',
  reason: "A late request of the producer's previous process fenced it before the cluster healed.",
  scope:
    'A fencing error in the first transaction of that producer that reaches a broker after ' +
    'healing.',
};

export const groupMovedOn: Excuse = {
  name: 'group-moved-on',
  reason:
    "The group rebalanced, so the coordinator rejected the offsets of the member's " +
    'transaction.',
  scope: 'Transactions of group members that fail with an error of group membership.',
};

export const transactionalIdExpired: Excuse = {
  name: 'transactional-id-expired',
  reason: 'The coordinator had expired the idle transactional id.',
  scope:
    'INVALID_PRODUCER_ID_MAPPING for that id after its expiry, if the configured expiration ' +
    'is short.',
};

export const transactionOutlastedTimeout: Excuse = {
  name: 'transaction-outlasted-timeout',
  reason: 'The transaction was open for its whole timeout, so the coordinator may abort it.',
  scope: 'That transaction.',
};

export const backlogBeforeOutage: Excuse = {
  name: 'backlog-before-outage',
  reason:
    'The producer was still waiting for a request from before the outage, and later sends ' +
    'queue behind it.',
  scope: 'Sends of that producer during that outage.',
};

export const followerThrottled: Excuse = {
  name: 'follower-throttled',
  reason: 'A replication throttle may have held the records back.',
  scope: 'Partitions that were throttled for that follower while its fetch waited.',
};

export const fetchSizeUnknown: Excuse = {
  name: 'fetch-size-unknown',
  reason: 'The response does not show when `minBytes` were available.',
  scope:
    'A fetch with `minBytes` above 1 whose response has a partition error, a preferred read ' +
    'replica, or records of a replica that was compacted.',
};

export const awaitsVerification: Excuse = {
  name: 'awaits-verification',
  reason:
    "A transactional write first waits for its coordinator, outside of the request's timeout.",
  scope:
    'A transactional Produce request, until its leader appends a batch of it. If two requests of one producer overlap on a node, it covers both.',
};

export const transactionWithoutRecords: Excuse = {
  name: 'transaction-without-records',
  reason:
    'The failed transaction has no record, so the check knows no topic whose state could ' +
    'explain it.',
  scope: 'That transaction.',
};

export const tooFewSends: Excuse = {
  name: 'too-few-sends',
  reason:
    'The median of fewer than ten sends can be one that waited for its client to learn of a ' +
    'change.',
  scope: 'The undisturbed sends of that trial after healing.',
};
