/**
 * The marks of the cluster and its clients: rare branches where what is dangerous happens. Each is
 * said once in the code, by `mark(…)`; a sweep with `--coverage` tells which were reached. `excused`
 * says why a sweep over the stock scenarios need not reach it.
 */
const noDamage = 'it requires files that are damaged or missing just before a start';
const noSessions = 'the built-in followers and consumers open a new session after any failed fetch';

const replicas = {
  'high-watermark-held': {
    means: 'the ISR is below min.insync.replicas, the high watermark waits',
  },
  'joined-at-epoch-start': { means: 'a follower joins the ISR' },
  'join-refused': { means: 'a follower that caught up may not join the ISR' },
  'append-below-min-isr': {
    means: 'a leader rejects acks=all because its ISR is below the minimum',
  },
  'below-min-isr-after-append': {
    means: 'the ISR falls below the minimum after a batch was appended',
    excused:
      'the high watermark stalls below the minimum, so the produce request times out instead',
  },
  'end-offset-not-available': { means: 'a new leader cannot tell its high watermark yet' },
  'stable-offset-not-available': { means: 'a new leader cannot tell its last stable offset yet' },
  'produce-expired': { means: 'a produce request times out while waiting for followers' },
  'answer-of-other-epoch': {
    means: 'a follower ignores a response that it requested under another leader',
  },
  'diverged-once': { means: 'a follower learns that its log diverges from the leader’s' },
  'diverged-again': { means: 'a follower still diverges after truncating' },
  'leader-lacks-epoch': { means: 'a follower’s last epoch is one that its leader does not have' },
  'out-of-range-retried': { means: 'a follower was out of range for a moment only' },
  'out-of-range-truncated': { means: 'a follower’s log was longer than its leader’s' },
  'out-of-range-start-over': { means: 'a follower’s log ended below its leader’s start' },
  'unverified-tail-dropped': {
    means: 'a follower’s uncommitted records end where its leader’s log starts',
  },
  'fetch-fenced': { means: 'a fetch names an older leader epoch' },
  'fetch-ahead': { means: 'a fetch names a leader epoch that the broker has not heard of' },
  'fetch-of-former-life': { means: 'a fetch arrives with a stale broker epoch' },
  'fetch-of-stranger': { means: 'a leader gets a fetch from an unknown follower' },
  'fetch-below-start': { means: 'a fetch begins below the start of the log' },
  'fetch-beyond-end': { means: 'a fetch begins past the end of the log' },
  'proposal-retried': { means: 'an ISR change gets no response and is proposed again' },
  'proposal-overtaken': { means: 'a metadata update arrives before the response to an ISR change' },
  'proposal-taken-back': { means: 'a leader reverts a rejected ISR change' },
  'removed-while-leading': { means: 'a replica is removed while it leads' },
  'replica-set-aside': {
    means: 'a replica on disk has the wrong identity, or an uncertain one',
  },
  'unassigned-while-leading': {
    means: 'a replica leads although the metadata assigns it to other brokers',
  },
  'unassigned-while-following': {
    means: 'a replica fetches although the metadata assigns it to other brokers',
  },
  'recreated-beside-former': {
    means: 'a topic is recreated while its old replica still exists',
    excused: 'a node applies the deletions of a metadata delta first',
  },
  'log-directory-failed': { means: 'the log disk fails and the broker exits' },
  'log-directory-offline': {
    means: 'one of several log directories fails, and the broker continues',
  },
  'log-directory-offline-at-start': {
    means: 'a log directory is unreadable at startup, and the broker continues without it',
  },
  'replica-offline-at-start': {
    means: 'a replica is not recreated because it may be in an offline directory',
  },
  'replica-damaged': {
    means: 'a broker finds damaged records and discards its replica',
  },
  'loss-refused': {
    means: 'a broker keeps a damaged replica because no other replica is in sync',
  },
  'replica-unreadable': { means: 'a replica is unreadable at startup and is set aside' },
  'replica-healed': { means: 'a damaged replica is fetched again from its leader' },
  'damaged-while-lost': {
    means: 'the replacement of a damaged replica is damaged before it catches up',
    excused: 'the same replica must be damaged twice within milliseconds',
  },
  'replica-moved': { means: 'a replica serves from another log directory of its broker' },
  'move-begins-anew': { means: 'a replica changes after it was copied to another log directory' },
  'directory-assigned': { means: 'a broker reports the log directory of a replica' },
  'assigned-to-offline-directory': {
    means: 'a broker reports a replica in a log directory that has since failed',
  },
  'directory-offline-for-leader': {
    means: 'a live broker may not lead, as its log directory is offline',
  },
} as const;

const transactions = {
  'transaction-aborted-by-successor': {
    means: 'a producer takes over an id whose transaction is open',
  },
  'second-protocol-begun': {
    means: 'a producer switches to transaction protocol v2 with a new epoch',
  },
  'transaction-timed-out': { means: 'a transaction is open for too long, and is aborted' },
  'end-repeated': { means: 'a producer retries EndTxn' },
  'marker-sent-again': { means: 'a partition has not acknowledged a transaction marker' },
  'transaction-write-refused': {
    means: 'the transaction log rejects an append of its coordinator',
  },
  'completion-retried': { means: 'a coordinator retries the record that completes a transaction' },
  'prepared-transaction-loaded': { means: 'a new coordinator takes over a prepared transaction' },
  'open-transaction-loaded': { means: 'a new coordinator takes over an open transaction' },
  'pending-offsets-loaded': {
    means: 'a new group coordinator loads offsets of an open transaction',
  },
  'transactional-id-expired': { means: 'a coordinator removes an unused transactional id' },
  'epoch-bump-repeated': { means: 'a producer retries the InitProducerId that raised its epoch' },
  'end-contradicts-decision': { means: 'EndTxn asks for the opposite of the decided outcome' },
  'old-coordinator-marker-refused': { means: 'a leader rejects a marker of a former coordinator' },
  'send-failed-during-commit': { means: 'a record fails while its transaction waits to commit' },
  'refused-after-unknown-attempt': {
    means: 'a transactional request is rejected after an attempt of unknown outcome',
  },
  'transaction-call-timed-out': {
    means: 'a transactional producer gives up waiting for a coordinator',
  },
  'failed-step-was-committed': {
    means: 'a transformer finds that the records of a failed step are committed',
  },
  'producer-id-exhausted': {
    means: 'a producer id runs out of epochs and is replaced',
    excused: 'it takes 32,766 transactions of one id',
  },
} as const;

const logs = {
  'duplicate-batch': { means: 'a leader recognizes a duplicate batch' },
  'sequence-gap': { means: 'a leader rejects a batch because an earlier one is missing' },
  'producer-fenced': { means: 'a leader rejects a batch with an old producer epoch' },
  'transaction-not-verified': {
    means: 'a leader rejects a batch that belongs to no open transaction',
  },
  'late-marker-refused': { means: 'a leader rejects a marker of an earlier transaction' },
  'append-refused-after-failure': {
    means: 'a log on a failed disk rejects an append',
    excused: 'a broker exits in the same event in which its disk fails',
  },
  'flush-failed': { means: 'a flush fails and its data is lost' },
  'opened-after-unclean-stop': { means: 'a log is opened after an unclean shutdown' },
  'compaction-void': { means: 'a log is truncated, removed or closed during compaction' },
  'compaction-replaces-at-start': {
    means: 'a log is opened with both a compacted segment and the segments that it replaces',
  },
  'recovery-cut': { means: 'recovery truncates a log' },
  'recovery-drops-segments': { means: 'recovery drops whole segments' },
  'recovery-keeps-damage': {
    means: 'damaged durable data is set aside',
    excused: noDamage,
  },
  'recovery-lacks-start': {
    means: 'the first segments of a log are missing when it is opened',
    excused: noDamage,
  },
  'index-rebuilt': {
    means: 'an index file is invalid, so its segment is read',
    excused: noDamage,
  },
} as const;

const quorum = {
  'vote-refused': { means: 'a voter rejects a vote' },
  'vote-asked-again': {
    means: 'a voter that has voted gets another vote request in the same epoch',
  },
  'vote-for-replaced-disk': { means: 'a voter with a replaced disk gets a vote request' },
  'pre-vote-refused': { means: 'a voter rejects a pre-vote' },
  'pre-vote-in-vain': { means: 'a node loses a pre-vote' },
  'election-in-vain': { means: 'a candidate was not elected, and waits' },
  'quorum-leader-unheard': { means: 'a leader loses contact with the majority and resigns' },
  'quorum-fetch-fenced': { means: 'a node of the quorum fetches in an older epoch' },
  'quorum-fetch-ahead': { means: 'a node of the quorum fetches in a later epoch' },
  'quorum-log-diverges': {
    means: 'a leader finds that a node’s metadata log diverges from its own',
  },
  'metadata-log-cut': { means: 'a node truncates its metadata log' },
  'cut-during-flush': { means: 'a flush that began before a truncation completes' },
  'metadata-cut-refused': {
    means: 'a node refuses to truncate committed records, and halts',
    excused: 'a correct leader never requests it',
  },
  'quorum-not-ready': {
    means: 'a quorum node gets a request before it has loaded its election state',
  },
  'voters-bound': { means: 'a voter’s directory id is recorded for the first time' },
  'voter-added': { means: 'the leader of the quorum appends a voter set with one more voter' },
  'voter-removed': { means: 'the leader of the quorum appends a voter set with one voter fewer' },
  'voter-change-overlaps': {
    means: 'a voter change is requested before the last one is committed',
  },
  'voter-change-truncated': { means: 'a node truncates an uncommitted voter change' },
  'snapshot-taken': { means: 'a node takes a snapshot of its metadata' },
  'snapshot-fetched': { means: 'a node replaces its metadata log with its leader’s snapshot' },
  'metadata-log-trimmed': { means: 'a node deletes its metadata log below a snapshot' },
  'quorum-disk-failed': { means: 'the metadata log’s disk fails and the node exits' },
} as const;

const controllers = {
  'elected-from-elr': { means: 'a member of the ELR is elected' },
  'elected-last-known': { means: 'the last known leader is elected' },
  'elected-uncleanly': { means: 'a replica is elected that may lack committed records' },
  'nobody-to-elect': { means: 'no replica may lead' },
  'member-ineligible': { means: 'the controller rejects a proposed ISR member' },
  'proposal-of-former-life': { means: 'an ISR is proposed with a stale broker epoch' },
  'proposal-ahead': { means: 'an ISR proposal has a newer epoch than the controller knows' },
  'proposal-fenced': { means: 'an ISR is proposed under an older leader epoch' },
  'proposal-outdated': { means: 'an ISR is proposed with an old partition epoch' },
  'proposal-for-deleted-topic': { means: 'an ISR is proposed for a deleted topic' },
  'proposal-moves-leader': { means: 'an accepted ISR change ends the leadership of its proposer' },
  'reassignment-completed': { means: 'a reassignment completes' },
  'reassignment-removes-leader': { means: 'a reassignment removes the leader' },
  'added-in-sync-early': {
    means: 'a new replica joins the ISR before its reassignment is complete',
  },
  'reassignment-cancelled': { means: 'a reassignment is cancelled' },
  'unclean-return': { means: 'a broker registers after an unclean shutdown' },
  'duplicate-registration': {
    means: 'a broker registers while its previous incarnation still has a session',
  },
  'registered-again': { means: 'a broker repeats its registration after a lost response' },
  'session-ended': { means: 'a broker is fenced for missed heartbeats' },
  'heartbeat-of-former-life': { means: 'a heartbeat has a stale broker epoch' },
  'controlled-shutdown': { means: 'a broker with leaderships begins to shut down' },
} as const;

const brokers = {
  'fetch-session-unknown': {
    means: 'a fetch names a session that the broker does not have',
  },
  'fetch-session-epoch-refused': {
    means: 'a fetch has the wrong session epoch',
    excused: noSessions,
  },
  'fetch-session-overtaken': {
    means: 'a fetch of a session was sent twice, the first still waits',
    excused: noSessions,
  },
  'fetch-session-evicted': {
    means: 'a fetch session is evicted',
    excused: 'it takes a thousand readers of one broker',
  },
  'registration-replaced': { means: 'a broker learns that its registration is stale' },
  'drained-in-vain': { means: 'a broker shuts down without a response from the controller' },
  'shutdown-without-leave': {
    means: 'a broker shuts down before its leaderships are handed over',
    excused: 'a broker without a controller exits after one session timeout, well before 30 s',
  },
  'held-back': {
    means: 'a broker stays fenced, as it would lead with damaged files',
    excused: noDamage,
  },
  'clean-shutdown-contradicted': {
    means: 'files have changed since a clean shutdown',
    excused: noDamage,
  },
  'peer-held-back': {
    means: 'a connection is not read because too many requests are pending',
    excused: 'a connection queues 100 requests, and the built-in clients send at most five',
  },
} as const;

const clients = {
  'batch-waits-for-former-leader': {
    means: 'a producer without idempotence keeps its order across a leader change',
  },
  'answer-timed-out': { means: 'a request times out and its connection is closed' },
  'connecting-timed-out': { means: 'a request is abandoned before its connection is established' },
  'batch-sent-again': { means: 'a producer retries a batch that the leader may already have' },
  'first-batch-sent-again': {
    means: 'a producer’s first batch for a leader is retried',
  },
  'batch-given-up-in-doubt': { means: 'a producer abandons a batch that may have been written' },
  'acknowledged-after-given-up': { means: 'an abandoned batch is acknowledged' },
  'delivery-expired': { means: 'a batch exceeds its delivery timeout' },
  'gap-was-written': {
    means: 'a later batch is accepted, which shows that an abandoned one was written',
  },
  'overtaken-batch': { means: 'a producer abandons a batch that a later one has overtaken' },
  'batch-stranded': {
    means: 'a producer abandons a batch after a gap, because it must not renumber it',
  },
  'batch-split': {
    means: 'a producer halves a batch that was too large',
    excused: 'no built-in scenario has a max.message.bytes that a batch exceeds',
  },
  'producer-epoch-raised': { means: 'a producer bumps its epoch' },
  'batches-renumbered': { means: 'a producer renumbers its batches in a new epoch' },
  'leader-told-with-error': { means: 'a broker names the new leader along with its error' },
  'older-metadata-ignored': { means: 'a broker reports an older leader than the client knows' },
  'topic-recreated': { means: 'a client learns that a topic was recreated' },
  'consumer-refused-leader': { means: 'a consumer fetches under an older leader epoch' },
  'consumer-out-of-range': { means: 'a consumer’s position is not in the log' },
  'consumer-sent-to-replica': { means: 'a leader directs a consumer to a nearby replica' },
  'consumer-truncated': { means: 'a consumer finds that the log was truncated below its position' },
  'position-validated': { means: 'a consumer validates its position with a new leader' },
  'position-ahead-of-leader': {
    means: 'a consumer contacts a leader whose epoch is older than its position',
  },
} as const;

const groups = {
  'leave-completes-join': { means: 'the last member that a rebalance waits for leaves' },
  'subscription-changed-in-rebalance': {
    means: 'a member gets an assignment for its previous subscription',
  },
  'partitions-wait-for-heartbeat': {
    means: 'a member takes new partitions only after its pending heartbeat',
  },
  'stale-coordinator-refused': {
    means: 'a deposed coordinator appends',
  },
  'load-awaits-commit': {
    means: 'a coordinator waits for the records that it loaded to be committed',
  },
  'coordinator-lost-before-asked': {
    means: 'a request is not sent because the coordinator has changed',
  },
  'commit-while-loading': { means: 'a commit arrives while its coordinator loads' },
  'group-leader-replaced': {
    means: 'the leader of a group does not join a rebalance; another leads',
  },
  'group-members-absent': {
    means: 'members do not join a rebalance in time, and are removed',
  },
  'group-members-unsynced': { means: 'members do not sync in time, and are removed' },
  'group-waits-for-static': {
    means: 'a rebalance is over and only absent static members are left',
  },
  'rebalance-overtaken': { means: 'a rebalance begins while members wait for the previous one' },
  'static-member-replaced': { means: 'a static member returns as another process' },
  'static-member-fenced': { means: 'a replaced static member sends a request' },
  'replacement-not-stored': { means: 'the new id of a static member could not be appended' },
  'assignment-overtaken': {
    means: 'an assignment is stored when another rebalance has begun',
  },
  'assignment-not-stored': { means: 'an assignment could not be appended' },
  'stale-commit-refused': { means: 'a member commits with another generation' },
  'member-epoch-fenced': { means: 'a member sends the wrong member epoch (KIP-848)' },
  'heartbeat-overtaken': {
    means: 'a join arrives on a member’s older connection (KIP-848)',
  },
  'commit-fenced': { means: 'a commit has a different epoch than its member (KIP-848)' },
  'commit-of-former-epoch': {
    means: 'a commit with an earlier epoch is accepted for partitions that the member still owns',
  },
  'member-gives-up-first': { means: 'a member must revoke partitions before it gets more' },
  'member-gives-up-more': { means: 'a member has revoked partitions and must revoke more' },
  'partition-not-free': { means: 'a member waits for partitions that another has not revoked yet' },
  'upgrade-refused': {
    means: 'a classic group cannot be converted and rejects a KIP-848 member',
  },
  'group-upgraded': { means: 'a classic group is converted to KIP-848' },
  'group-downgraded': { means: 'a group of KIP-848 becomes a classic one' },
  'offset-expired': { means: 'a committed offset expires' },
  'partitions-lost': { means: 'a member loses partitions without revoking them' },
  'commit-abandoned': { means: 'a commit is pending when its member loses its membership' },
  'cooperative-revocation': {
    means: 'a cooperative member revokes partitions and must join again',
  },
  'leader-sees-new-partitions': { means: 'a group leader rejoins because a topic has changed' },
  'member-behind-generation': { means: 'a classic member learns that its generation is over' },
  'stalled-member-leaves': {
    means: 'a dynamic classic member leaves because its application does not poll',
  },
  'instance-id-unreleased': {
    means: 'a static member waits for the session of its predecessor to end (KIP-848)',
  },
  'member-commit-rejected': { means: 'a commit fails because its member is fenced or rebalancing' },
  'sticky-mixed-subscriptions': {
    means: 'a sticky assignor serves members with different subscriptions',
  },
  'static-return-rebalances': {
    means: 'a static member returns with other topics, or before its second join',
  },
  'static-member-resumes': {
    means: 'a static member takes over the assignment of its predecessor (KIP-848)',
  },
  'revocation-timed-out': {
    means: 'a member is fenced because it did not revoke partitions in time (KIP-848)',
  },
  'group-record-timed-out': {
    means: 'a record of a KIP-848 group is appended and not replicated in time',
  },
  'previous-epoch-accepted': {
    means: 'a member that missed a response is accepted with its previous epoch (KIP-848)',
  },
  'poll-overdue': { means: 'an application does not poll for too long, and its member leaves' },
} as const;

export const marks = {
  ...replicas,
  ...logs,
  ...quorum,
  ...controllers,
  ...brokers,
  ...clients,
  ...groups,
  ...transactions,
} as const;

export type MarkName = keyof typeof marks;
