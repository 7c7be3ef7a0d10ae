/** manual.test.ts holds the last column to the registry of properties. */
import { generatedNote } from './markdown.ts';

export const guaranteesPage = (): string => `# What a client may rely on

${generatedNote}

These tables list Kafka's guarantees by API, each with the [property](properties.md) that \
checks it. Timeouts are
measured on the clock of the node that enforces them. A row that says "not checked" can be \
broken without a failed trial.
Rows about the consumer or the producer apply to the built-in client. Your own clients get the
[checks of services](../guides/simulate-your-service.md).

\`group-keeps-consuming\`, \`member-keeps-session\` and \`leaves-on-close\` are checked only after healing.

## Records and the cluster

| API | a client may rely on | checked by |
|---|---|---|
| Produce | An \`acks=all\` success means that the records are committed. | \`acked-when-committed\` |
| Produce | Committed records are on \`min.insync.replicas\` replicas, also after the setting is raised. | \`acked-by-min-isr\`, \`high-watermark-replicated\` |
| Produce | With \`flush.messages=1\`, committed records are synced. | \`synced-when-acknowledged\` |
| Produce | An \`acks=1\` record is lost only with its leader. | \`lost-write\`, \`acked-not-lost\` |
| Produce | A non-transactional \`acks=all\` request is answered as soon as its records are committed. | \`wakes-waiting-requests\` |
| Produce | A non-transactional request is answered by its timeout, and \`acks=all\` does not time out earlier. | \`responds-at-timeout\` |
| Produce | An \`acks=1\` request is answered as soon as its flush ends. | not checked |
| Produce | Valid sends succeed on a healthy cluster, and during an outage that the configuration tolerates. | \`available-after-recovery\`, \`available-when-degraded\` |
| Fetch | A consumer gets only committed records. | \`reads-stop-at-high-watermark\` |
| Fetch | The first batch is the one at the requested offset. | \`read-as-written\` |
| Fetch | A request with another leader epoch is rejected. | \`responds-in-current-epoch\` |
| Fetch | A waiting consumer or follower is answered as soon as \`min.bytes\` are available. | \`wakes-waiting-requests\` |
| Fetch | A request is answered by \`max.wait.ms\`. | \`responds-at-timeout\` |
| Fetch | A request without records waits instead of returning at once. | \`stable-when-idle\` (only on an idle cluster) |
| Fetch | A response stays within \`max.bytes\`, apart from its first batch. | not checked |
| Fetch (follower) | The high watermark advances once the ISR has the records. | \`high-watermark-moves\` (not with \`flush.messages\`) |
| Fetch (follower) | A follower leaves the ISR after \`replica.lag.time.max.ms\`, not before, and within 1.5 times that. | \`isr-shrinks-in-time\` |
| Fetch (follower) | An unfenced follower that has caught up is proposed for the ISR. | \`caught-up-rejoins\` |
| ListOffsets | The latest offset is committed, and is not below what earlier leaders committed. | \`list-offsets-within-committed\` |
| ListOffsets | A lookup by time returns the first record that is not older. | \`time-look-up\` |
| OffsetForLeaderEpoch | The response matches the leader's log. | \`epochs-as-written\` (the cache, not each response) |
| Metadata, DescribeTopicPartitions, DescribeCluster | An idle cluster describes its real brokers, leaders and ISRs. | \`admin-api-consistent\` |
| Metadata | No topic or partition appears that nobody created. | \`uncommitted-metadata-returned\` |
| Metadata | Every partition has a running leader soon after the faults end. | \`fails-over-in-time\` |
| Metadata | A leader has all committed records, unless its topic allowed an unclean election. | \`leader-completeness\` |
| CreateTopics, DeleteTopics, CreatePartitions, AlterConfigs, IncrementalAlterConfigs | An acknowledged change stays in force. | \`admin-durable\` |
| CreateTopics, DeleteTopics, CreatePartitions | The request is answered by its timeout. | not \
checked |
| AlterConfigs, IncrementalAlterConfigs | Every replica applies a committed setting. | \`settings-as-committed\` (at the end) |
| AlterConfigs, IncrementalAlterConfigs | Only the current retention and cleanup policy remove records. | \`retention-safe\`, \`compaction-safe\` |
| DeleteRecords | Only the requested, committed records are deleted. | \`retention-safe\` |
| DeleteRecords | The request is answered by its timeout, and does not time out earlier. | \`responds-at-timeout\` |
| DeleteRecords | The request is answered as soon as every live replica has deleted the \
records. | not checked |
| AlterPartitionReassignments | Old replicas stay until the new ones are in sync, and the result is the requested one. | \`move-keeps-copies\`, \`admin-durable\` |
| ElectLeaders | An acknowledged election has moved the leader. | not checked |
| DescribeConfigs, DescribeLogDirs, DescribeProducers, DescribeQuorum | An idle cluster reports its real state. | \`admin-api-consistent\` |
| BrokerHeartbeat | A broker is fenced when its session expires, and not before. | \`fenced-by-session\` |
| BrokerHeartbeat | The controller responds from committed metadata only. | \`decides-on-committed\` |
| BrokerRegistration, AlterPartition | A fenced or uncleanly restarted broker is not in an ISR. | \`no-fenced-broker-in-isr\`, \`unclean-restart-detected\`, \`stale-broker-epoch-accepted\` |
| Vote | A vote is durable, unique in its epoch, and given only to a complete log. | \`vote-is-kept\`, \`single-vote\`, \`votes-for-complete-logs\` |

## Consumer groups

| API | a client may rely on | checked by |
|---|---|---|
| JoinGroup | A rebalance ends when all members have joined, and at the latest after its timeout. | \`rebalance-ends\` |
| JoinGroup | A static member that returns keeps its assignment, and so do the others. | \`generation-keeps-assignment\` |
| JoinGroup | A rebalance starts when the leader rejoins, or a member with other topics or after a revocation. | \`rejoin-rebalances\` |
| JoinGroup | A static member that misses a rebalance is still in the next generation. | \`no-early-eviction\` |
| JoinGroup | The leader knows every member of the generation. | \`assigned-as-joined\` |
| JoinGroup | No rebalance starts without a reason, such as when a static member returns in time. | \`no-needless-rebalance\` |
| SyncGroup, ConsumerGroupHeartbeat | An assignment is replicated before it is sent, and the next coordinator loads it. | \`responds-after-replication\`, \`loaded-as-written\` |
| SyncGroup, ConsumerGroupHeartbeat | The log has the member's timeouts, instance id and subscription, and the assignment that it was sent. | \`stored-as-agreed\` |
| ConsumerGroupHeartbeat | A change of members or subscriptions raises the group epoch. A member gets each partition of its target once that is free. | \`heartbeat-reconciles\` |
| SyncGroup, ConsumerGroupHeartbeat | A partition has one owner, who subscribes to it. | \`exclusive-ownership\`, \`legal-assignment\` |
| SyncGroup, ConsumerGroupHeartbeat | Assignments are as balanced and sticky as the assignor promises. | \`balanced\`, \`sticky\` |
| heartbeats | A member is removed only after it left, was replaced or missed a timeout. | \`no-early-eviction\` |
| heartbeats | A member that misses its session or revocation timeout is removed. | \`evicted-in-time\` |
| heartbeats, commits | The current generation or epoch is accepted, and so is a rejoin with epoch 0. | \`no-false-fencing\`, \`stale-requests-fenced\` |
| heartbeats, commits | A removed member or an old generation is rejected. Epochs never decrease. | \`stale-member-rejected\`, \`no-stale-commit\`, \`member-epoch-monotonic\` |
| LeaveGroup | The other members are told to rebalance. | \`rebalance-starts\` |
| OffsetCommit | An acknowledged offset survives a change of coordinator. | \`committed-offset-durable\` |
| OffsetCommit | A commit between JoinGroup and SyncGroup is rejected. | \`stale-member-rejected\` |
| OffsetFetch | It returns the newest replicated offset, with its leader epoch and metadata. | \`fetch-returns-committed\` |
| DeleteGroups, OffsetDelete, expiry | The offsets of a live member stay. Others go only on request, with their topic, or after their retention. | \`live-group-protected\`, \`offset-removed-for-cause\`, \`offset-expires-due\` |
| DeleteGroups | A deleted group has no offsets. | \`deleted-group-gone\` |
| the consumer | A healthy group stabilizes, keeps its sessions, and consumes and commits to the end. | \`group-converges\`, \`member-keeps-session\`, \`group-keeps-consuming\` |
| the consumer | It starts at the committed offset, and commits only what it received and owns, in order. | \`no-reprocessing-past-commit\`, \`no-commit-past-read\`, \`only-owner-commits\`, \`commits-in-order\` |
| the consumer | It commits before it gives up a partition, and stops when it is evicted or stalls. | \`commits-before-revoking\`, \`no-silent-zombie\`, \`stalled-member-yields\` |
| the consumer | Auto-commit covers no record that is still being processed. | \`commits-after-processing\` |
| the consumer | It rejoins after a cooperative revocation, a new subscription, \`REBALANCE_IN_PROGRESS\` and, as the leader, new partitions. | \`member-follows-coordinator\` |
| the consumer | The application gets exactly the assignment, and loses it at once when the member is fenced. Lost partitions are not committed. | \`member-follows-coordinator\` |
| the consumer | It looks for its coordinator after \`NOT_COORDINATOR\`. | \`member-follows-coordinator\` |
| the consumer | Its requests have its real epoch, timeouts, instance id, subscription and partitions, and all fields after an error. | \`member-reports-its-state\` |
| the consumer | It sends heartbeats in time, and drops its partitions when its session ends, not before. | \`member-tracks-session\` |
| the consumer | \`close()\` returns in time, and a dynamic member leaves. | \`close-returns\`, \`leaves-on-close\` |
| the consumer | Records are processed at least once or at most once, depending on when it commits. | \`processed-at-least-once\`, \`processed-once\` |

## Idempotence and transactions

| API | a client may rely on | checked by |
|---|---|---|
| Produce, idempotent | A retried batch is stored once. | \`duplicate\` |
| Produce, idempotent | One producer's records are stored in the order sent. | \`record-order\`, \`nonmonotonic-send\` |
| Produce, idempotent | The client numbers its batches without gaps, from 0 in each epoch. | \`sequence-numbers-in-order\` |
| Produce, idempotent | A partition remembers a producer across restarts and truncation until it may expire. | \`producers-as-written\` |
| Produce, idempotent | A partition forgets an idle producer soon after \`producer.id.expiration.ms\`. | not checked |
| Produce, transactional | Records are appended only after the coordinator has confirmed the open transaction. | \`appends-in-open-transaction\` |
| Produce, transactional | Once a partition has a newer epoch, a fenced producer appends nothing. | \`appends-in-open-transaction\` |
| Produce, TxnOffsetCommit | A write is rejected as fenced only if a newer epoch exists or the coordinator rejected it. | \`transaction-error-has-cause\` |
| Produce, transactional | \`INVALID_TXN_STATE\` and sequence errors have a cause during faults. | not checked |
| Fetch, read_committed | No record of an aborted or open transaction is returned to the application. | \`aborted-read\`, \`precommitted-read\` |
| Fetch, read_committed | All records of a transaction become visible, or none. | \`torn-transaction\` |
| Fetch, read_committed | A transaction follows those that ended before it began. | \`write-cycle\` |
| Fetch, ListOffsets | The last stable offset does not pass an open transaction. | \`reads-stop-at-lso\` |
| Fetch | The last stable offset advances as soon as the marker is replicated. | \`lso-advances\` |
| Fetch, read_committed | No transaction hangs after healing. | \`last-stable-offset-progresses\` |
| InitProducerId | No two producers get the same producer id. | \`producer-ids-differ\` |
| InitProducerId | It raises the epoch, and first aborts an open transaction. | \`transaction-change-has-cause\`, \`legal-transaction-transitions\` |
| InitProducerId | A retry gets the same epoch again, and a fenced producer does not. | \`transaction-error-has-cause\`, \`transaction-request-applied\` |
| AddPartitionsToTxn, AddOffsetsToTxn | Success means that the partition is in the replicated, open transaction of that epoch. | \`transaction-request-applied\` |
| AddPartitionsToTxn | A verification adds nothing, and no partition is added without a request. | \`transaction-change-has-cause\` |
| EndTxn | Success means that this outcome is replicated. It never changes afterwards. | \`transaction-request-applied\`, \`legal-transaction-transitions\` |
| EndTxn | Only the current epoch ends a transaction. Protocol 2 raises the epoch, and protocol 1 does not. | \`transaction-change-has-cause\` |
| Transaction APIs | Fencing, state, mapping and \`CONCURRENT_TRANSACTIONS\` errors fit the state of the id. A retry is not fenced. | \`transaction-error-has-cause\` |
| TxnOffsetCommit | The offsets take effect only with the transaction's commit. | \`offsets-commit-with-transaction\` |
| TxnOffsetCommit | The offsets of a committed transaction take effect, unless a later commit has replaced them. | \`transaction-offsets-take-effect\` |
| TxnOffsetCommit | Each input record has exactly one committed result. | \`exactly-once\` |
| OffsetFetch | A stable offset is not returned while a transaction is about to change it. | \`stable-offsets\` |
| WriteTxnMarkers | A marker has the outcome and epochs of the replicated decision. | \`marker-matches-decision\` |
| WriteTxnMarkers | A marker is replicated before it is acknowledged, and each partition has one before the transaction completes. | \`responds-after-replication\`, \`completes-after-markers\` |
| WriteTxnMarkers | In protocol 2, a late marker does not end the next transaction. | \`appends-in-open-transaction\` |
| WriteTxnMarkers | A leader rejects the marker of an older coordinator epoch. | \`old-coordinator-fenced\` (within one leader epoch) |
| Transaction coordinator | A transaction is aborted after its timeout and within one cleanup interval, also by a new coordinator. | \`transaction-times-out-on-time\` |
| Transaction coordinator | An unused id expires after \`transactional.id.expiration.ms\` and within one cleanup interval. | \`transactional-id-expires-on-time\` |
| Transaction coordinator | A new coordinator continues from the last replicated state. | \`legal-transaction-transitions\`, \`transaction-state-kept\` |
| Transaction coordinator | A prepared transaction completes after healing. | \`prepared-transaction-completes\` |
| DescribeTransactions, ListTransactions | They return the current state, producer id and epoch. | \`admin-api-consistent\` |
| DescribeTransactions | It returns the right timeout, start time and partitions. | \`transaction-state-kept\` |
| Transactional producer | It retries a coordinator's retriable errors. | \`transaction-retries-errors\` |
| Transactional producer | It commits only acknowledged records and offsets, and takes a new epoch after an abort. | \`producer-ends-transaction-cleanly\` |
| Transactional producer | After healing it initializes, its commit or abort returns, and its transactions succeed. | \`transactional-producer-progresses\`, \`available-after-recovery\` |
`;
