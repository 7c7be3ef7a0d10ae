/**
 * Settings of a node and of a topic, under Kafka's names in camel case, with Kafka 4.x's defaults.
 * Durations in milliseconds, sizes in bytes; −1 means unlimited where Kafka says so.
 */

import type { NodeId, Uuid } from '../base/ids.ts';
import type { NodeListeners } from './listeners.ts';
import type { SecurityConfig } from './security/config.ts';
import { defaultShareSettings, type ShareSettings } from './share/settings.ts';

/**
 * A voter of the metadata quorum, and where its controller listener is reached.
 */
export interface Voter {
  readonly nodeId: NodeId;
  readonly host: string;
  readonly port: number;
}

/** A node's identity and addresses, the same for all its incarnations. */
export interface NodeConfig {
  readonly nodeId: NodeId;
  readonly roles: { readonly broker: boolean; readonly controller: boolean };
  readonly clusterId: Uuid;
  readonly rack: string | null;
  /** Host name that is advertised to clients and other brokers. */
  readonly advertisedHost: string;
  /** Listener for clients and followers; used by nodes with the broker role. */
  readonly brokerPort: number;
  /**
   * Listener for the quorum and for brokers' requests to the controller; used by nodes with that
   * role.
   */
  readonly controllerPort: number;
  /** If absent, one PLAINTEXT listener on each of the two ports. */
  readonly listeners?: NodeListeners;
  /** If absent, nobody authenticates and everything is allowed. */
  readonly security?: SecurityConfig;
  /**
   * `controller.quorum.voters`: the voters of a new cluster. After a voter change the metadata log
   * names the voters, and these are where a node first looks for the leader.
   */
  readonly voters: readonly Voter[];
  /**
   * Folder on the node's disk, '' for its root: `<data>/meta.properties`,
   * `<data>/__cluster_metadata-0/`, `<data>/orders-0/`.
   */
  readonly dataDirectory: string;
  /** Folders for further replicas, each meant to be a disk of its own (JBOD); none by default. */
  readonly moreLogDirectories?: readonly string[];
  readonly settings: NodeSettings;
}

/** `disk2`, `disk3`, …: what a node with so many log directories has beside its data directory. */
export const moreLogDirectories = (count: number): string[] =>
  Array.from({ length: count - 1 }, (_, i) => `disk${i + 2}`);

/**
 * A log directory as clients name it: as the node's disk has it, not where the machine keeps that.
 */
export const logDirectoryName = (path: string): string => `/${path}`;

export interface NodeSettings extends Partial<ShareSettings> {
  // replication
  readonly replicaLagTimeMaxMs: number;
  readonly replicaFetchWaitMaxMs: number;
  readonly replicaFetchBackoffMs: number;
  readonly replicaFetchMaxBytes: number;
  readonly replicaFetchResponseMaxBytes: number;
  readonly replicaHighWatermarkCheckpointIntervalMs: number;
  readonly replicaSocketTimeoutMs: number;
  readonly leaderImbalanceCheckIntervalSeconds: number;
  readonly autoLeaderRebalanceEnable: boolean;
  // topics
  readonly defaultReplicationFactor: number;
  readonly numPartitions: number;
  /** Whether a Metadata request creates an unknown topic. */
  readonly autoCreateTopicsEnable: boolean;
  // groups
  readonly offsetsTopicReplicationFactor: number;
  readonly offsetsTopicNumPartitions: number;
  readonly offsetsTopicSegmentBytes: number;
  /** How long the offsets of an inactive group are kept. */
  readonly offsetsRetentionMinutes: number;
  readonly offsetsRetentionCheckIntervalMs: number;
  /** Read size when a coordinator loads its partition. */
  readonly offsetsLoadBufferSize: number;
  /** How long a coordinator waits for its records to be replicated. */
  readonly offsetsCommitTimeoutMs: number;
  /** Maximum size of the metadata of a committed offset, in bytes. */
  readonly offsetMetadataMaxBytes: number;
  readonly groupMinSessionTimeoutMs: number;
  readonly groupMaxSessionTimeoutMs: number;
  /** How long an empty group waits for further members before its first generation. */
  readonly groupInitialRebalanceDelayMs: number;
  readonly groupMaxSize: number;
  // transactions
  /** How long a leader's request to add partitions waits at their coordinator for its turn. */
  readonly addPartitionsToTxnRetryBackoffMs: number;
  /** How long the leader retries before it returns CONCURRENT_TRANSACTIONS. */
  readonly addPartitionsToTxnRetryBackoffMaxMs: number;
  readonly transactionStateLogNumPartitions: number;
  readonly transactionStateLogReplicationFactor: number;
  readonly transactionStateLogMinIsr: number;
  readonly transactionStateLogSegmentBytes: number;
  /** Read size when a coordinator loads its partition. */
  readonly transactionStateLogLoadBufferSize: number;
  /** Maximum transaction timeout that a producer may request. */
  readonly transactionMaxTimeoutMs: number;
  /** Time after which an unused transactional id expires. */
  readonly transactionalIdExpirationMs: number;
  /** Interval between checks for timed-out transactions. */
  readonly transactionAbortTimedOutTransactionCleanupIntervalMs: number;
  /** Interval between checks for expired transactional ids. */
  readonly transactionRemoveExpiredTransactionCleanupIntervalMs: number;
  /** The transaction protocol of a new cluster; 2 is KIP-890. */
  readonly transactionVersion: number;
  /** Also serves the request versions that Kafka 4 removed (KIP-896). */
  readonly serveKafka3Versions: boolean;
  // groups whose broker assigns (KIP-848)
  readonly groupConsumerSessionTimeoutMs: number;
  readonly groupConsumerHeartbeatIntervalMs: number;
  /** Minimum session timeout that can be set for one group. */
  readonly groupConsumerMinSessionTimeoutMs: number;
  /** Maximum session timeout that can be set for one group. */
  readonly groupConsumerMaxSessionTimeoutMs: number;
  /** Minimum heartbeat interval that can be set for one group. */
  readonly groupConsumerMinHeartbeatIntervalMs: number;
  /** Maximum heartbeat interval that can be set for one group. */
  readonly groupConsumerMaxHeartbeatIntervalMs: number;
  readonly groupConsumerMaxSize: number;
  /** Comma-separated assignor names; the first is the default. */
  readonly groupConsumerAssignors: string;
  /** Whether classic groups can be converted to consumer groups and back. */
  readonly groupConsumerMigrationPolicy: 'bidirectional' | 'upgrade' | 'downgrade' | 'disabled';
  // quorum and controller
  readonly brokerHeartbeatIntervalMs: number;
  readonly brokerSessionTimeoutMs: number;
  readonly initialBrokerRegistrationTimeoutMs: number;
  readonly controllerQuorumElectionTimeoutMs: number;
  readonly controllerQuorumElectionBackoffMaxMs: number;
  readonly controllerQuorumFetchTimeoutMs: number;
  readonly controllerQuorumRequestTimeoutMs: number;
  readonly controllerQuorumAppendLingerMs: number;
  readonly controllerQuorumRetryBackoffMs: number;
  /** Size of the chunks in which a snapshot is fetched. */
  readonly controllerQuorumFetchSnapshotMaxBytes: number;
  /** A node takes a snapshot after this many bytes of metadata records. */
  readonly metadataLogMaxRecordBytesBetweenSnapshots: number;
  /** A node takes a snapshot of records that are this old; 0 turns that off. */
  readonly metadataLogMaxSnapshotIntervalMs: number;
  readonly metadataLogSegmentBytes: number;
  readonly metadataLogSegmentMs: number;
  /** Size of the metadata log and its snapshots above which old ones are deleted. */
  readonly metadataMaxRetentionBytes: number;
  /** Age at which a snapshot is deleted, with the log up to the next snapshot. */
  readonly metadataMaxRetentionMs: number;
  // requests and connections
  readonly socketRequestMaxBytes: number;
  readonly maxConnections: number;
  readonly queuedMaxRequestsPerConnection: number;
  /** Per listener. Kafka's default is unlimited. */
  readonly queuedMaxRequestBytes: number;
  readonly connectionsMaxIdleMs: number;
  readonly fetchMaxBytes: number;
  readonly maxIncrementalFetchSessionCacheSlots: number;
  /** Selects the replica that a consumer reads from (KIP-392); empty means the leader. */
  readonly replicaSelectorClass: '' | 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
  readonly requestTimeoutMs: number;
  readonly controlledShutdownTimeoutMs: number;
  /** How long a broker keeps running if it cannot report a failed log directory. */
  readonly logDirFailureTimeoutMs: number;
  readonly logRetentionCheckIntervalMs: number;
  /** Interval at which all records are reread to detect corruption. Kafka has no such setting. */
  readonly logScrubIntervalMs: number;
  /** How long the cleaner sleeps when it has no work. */
  readonly logCleanerBackoffMs: number;
  /** Memory for the keys of what is being compacted. */
  readonly logCleanerDedupeBufferSize: number;
  /** Read size and I/O rate limit of the cleaner. */
  readonly logCleanerIoBufferSize: number;
  readonly logCleanerIoMaxBytesPerSecond: number;
  readonly producerIdExpirationMs: number;
  /** Defaults for topic settings. */
  readonly topicDefaults: TopicSettings;
}

export interface TopicSettings {
  readonly minInsyncReplicas: number;
  readonly uncleanLeaderElectionEnable: boolean;
  readonly maxMessageBytes: number;
  readonly segmentBytes: number;
  readonly segmentMs: number;
  /** So much earlier at most, by chance, so that segments of many logs do not close at once. */
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  /** A segment's file has `segmentBytes` from its first batch until it is closed. */
  readonly preallocate: boolean;
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** Flush after this many records; unlimited by default: durability is replication. */
  readonly flushMessages: number;
  readonly flushMs: number;
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  readonly messageTimestampBeforeMaxMs: number;
  readonly messageTimestampAfterMaxMs: number;
  /** '' keeps all for ever. */
  readonly cleanupPolicy: 'delete' | 'compact' | 'compact,delete' | '';
  /** Compaction: how long marks of deletion stay once it has passed over them. */
  readonly deleteRetentionMs: number;
  /** Records stay as they are for so long at least, and have to be compacted after so long. */
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  /** How much of a log must be uncompacted before it is compacted, from 0 to 1. */
  readonly minCleanableDirtyRatio: number;
  /** `producer`: as the batches come. */
  readonly compressionType: 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
  readonly compressionGzipLevel: number;
  readonly compressionZstdLevel: number;
}

export const defaultTopicSettings: TopicSettings = {
  minInsyncReplicas: 1,
  uncleanLeaderElectionEnable: false,
  maxMessageBytes: 1_048_588,
  segmentBytes: 1_073_741_824,
  segmentMs: 604_800_000,
  segmentJitterMs: 0,
  segmentIndexBytes: 10_485_760,
  indexIntervalBytes: 4096,
  preallocate: false,
  retentionMs: 604_800_000,
  retentionBytes: -1,
  flushMessages: Number.MAX_SAFE_INTEGER,
  flushMs: Number.MAX_SAFE_INTEGER,
  messageTimestampType: 'CreateTime',
  messageTimestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
  messageTimestampAfterMaxMs: 3_600_000,
  cleanupPolicy: 'delete',
  deleteRetentionMs: 86_400_000,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Number.MAX_SAFE_INTEGER,
  minCleanableDirtyRatio: 0.5,
  compressionType: 'producer',
  compressionGzipLevel: -1,
  compressionZstdLevel: 3,
};

/** The defaults of `NodeConfig.settings`. */
export const defaultNodeSettings: NodeSettings = {
  replicaLagTimeMaxMs: 30_000,
  replicaFetchWaitMaxMs: 500,
  replicaFetchBackoffMs: 1000,
  replicaFetchMaxBytes: 1_048_576,
  replicaFetchResponseMaxBytes: 10_485_760,
  replicaHighWatermarkCheckpointIntervalMs: 5000,
  replicaSocketTimeoutMs: 30_000,
  leaderImbalanceCheckIntervalSeconds: 300,
  autoLeaderRebalanceEnable: true,
  defaultReplicationFactor: 1,
  numPartitions: 1,
  autoCreateTopicsEnable: true,
  offsetsTopicReplicationFactor: 3,
  offsetsTopicNumPartitions: 50,
  offsetsTopicSegmentBytes: 104_857_600,
  offsetsRetentionMinutes: 10_080,
  offsetsRetentionCheckIntervalMs: 600_000,
  offsetsLoadBufferSize: 5_242_880,
  offsetsCommitTimeoutMs: 5000,
  offsetMetadataMaxBytes: 4096,
  groupMinSessionTimeoutMs: 6000,
  groupMaxSessionTimeoutMs: 1_800_000,
  groupInitialRebalanceDelayMs: 3000,
  groupMaxSize: 2_147_483_647,
  addPartitionsToTxnRetryBackoffMs: 20,
  addPartitionsToTxnRetryBackoffMaxMs: 100,
  transactionStateLogNumPartitions: 50,
  transactionStateLogReplicationFactor: 3,
  transactionStateLogMinIsr: 2,
  transactionStateLogSegmentBytes: 104_857_600,
  transactionStateLogLoadBufferSize: 5_242_880,
  transactionMaxTimeoutMs: 900_000,
  transactionalIdExpirationMs: 604_800_000,
  transactionAbortTimedOutTransactionCleanupIntervalMs: 10_000,
  transactionRemoveExpiredTransactionCleanupIntervalMs: 3_600_000,
  transactionVersion: 2,
  serveKafka3Versions: false,
  groupConsumerSessionTimeoutMs: 45_000,
  groupConsumerHeartbeatIntervalMs: 5000,
  groupConsumerMinSessionTimeoutMs: 45_000,
  groupConsumerMaxSessionTimeoutMs: 60_000,
  groupConsumerMinHeartbeatIntervalMs: 5000,
  groupConsumerMaxHeartbeatIntervalMs: 15_000,
  groupConsumerMaxSize: 2_147_483_647,
  groupConsumerAssignors: 'uniform,range',
  groupConsumerMigrationPolicy: 'bidirectional',
  brokerHeartbeatIntervalMs: 2000,
  brokerSessionTimeoutMs: 9000,
  initialBrokerRegistrationTimeoutMs: 60_000,
  controllerQuorumElectionTimeoutMs: 1000,
  controllerQuorumElectionBackoffMaxMs: 1000,
  controllerQuorumFetchTimeoutMs: 2000,
  controllerQuorumRequestTimeoutMs: 2000,
  controllerQuorumAppendLingerMs: 25,
  controllerQuorumRetryBackoffMs: 20,
  controllerQuorumFetchSnapshotMaxBytes: 1_048_576,
  metadataLogMaxRecordBytesBetweenSnapshots: 20_971_520,
  metadataLogMaxSnapshotIntervalMs: 3_600_000,
  metadataLogSegmentBytes: 1_073_741_824,
  metadataLogSegmentMs: 604_800_000,
  metadataMaxRetentionBytes: 104_857_600,
  metadataMaxRetentionMs: 604_800_000,
  socketRequestMaxBytes: 104_857_600,
  maxConnections: 2_147_483_647,
  queuedMaxRequestsPerConnection: 100,
  queuedMaxRequestBytes: 268_435_456,
  connectionsMaxIdleMs: 600_000,
  fetchMaxBytes: 57_671_680,
  maxIncrementalFetchSessionCacheSlots: 1000,
  replicaSelectorClass: '',
  requestTimeoutMs: 30_000,
  controlledShutdownTimeoutMs: 30_000,
  logDirFailureTimeoutMs: 30_000,
  logRetentionCheckIntervalMs: 300_000,
  logScrubIntervalMs: 86_400_000,
  logCleanerBackoffMs: 15_000,
  logCleanerDedupeBufferSize: 134_217_728,
  logCleanerIoBufferSize: 524_288,
  logCleanerIoMaxBytesPerSecond: Number.MAX_VALUE,
  producerIdExpirationMs: 86_400_000,
  ...defaultShareSettings,
  topicDefaults: defaultTopicSettings,
};
