/**
 * Settings of brokers, one table: what DescribeConfigs tells of a node and what can be altered
 * while it runs. Behind each setting of topics stands one of brokers, which can be altered and
 * takes effect at once; the rest of what works is fixed when a node starts. Kafka's settings for
 * encryption and authentication are not known here: to accept them would feign protection.
 */

import { noNode } from '../../base/ids.ts';
import type { Address } from '../../host/network.ts';
import {
  defaultNodeSettings,
  defaultTopicSettings,
  logDirectoryName,
  type NodeConfig,
} from '../config.ts';
import type { ListenerConfig } from '../listeners.ts';
import { shareSettingRows } from '../share/settings.ts';
import { absentConfigs } from './absent-configs.ts';
import { byName, type ConfigDef, type ConfigKind, configType, valueProblem } from './config-def.ts';
import {
  anyList,
  anyText,
  boolean,
  int,
  listOf,
  long,
  oneOf,
  ratio,
  short,
} from './config-kinds.ts';
import { isSecuritySetting } from './security-settings.ts';
import { throttleConfigs } from './throttle-configs.ts';
import { type TopicConfig, topicConfigs, unlimited } from './topic-configs.ts';
import { settingText } from './topic-settings.ts';
import { isUnsupported } from './unsupported-settings.ts';

/** What of a node's own configuration is told. */
export type StartedNode = Omit<NodeConfig, 'clusterId'>;

export interface BrokerConfig extends ConfigDef {
  /** May be altered while the broker runs. */
  readonly dynamic: boolean;
  /** As the node was started; null where it says nothing. */
  readonly started: (node: StartedNode) => string | null;
  readonly isListedOnlyIfSet?: true;
  /** What goes where this is not given (`log.retention.hours`). */
  readonly otherwise?: { readonly name: string; readonly value: string };
}

type NodeSetting = Exclude<keyof NodeConfig['settings'], 'topicDefaults'>;

const fixed = (setting: NodeSetting, kind: ConfigKind, about: string): BrokerConfig => ({
  name: setting.replace(/[A-Z]/g, (letter) => `.${letter.toLowerCase()}`),
  kind,
  fallback: String(defaultNodeSettings[setting]),
  about,
  idle: null,
  dynamic: false,
  started: ({ settings }) => String(settings[setting] ?? defaultNodeSettings[setting]),
});

const identity = (
  name: string,
  kind: ConfigKind,
  about: string,
  started: BrokerConfig['started'],
): BrokerConfig => ({ name, kind, fallback: null, about, idle: null, dynamic: false, started });

/** Altered without a complaint, as in Kafka, and without anything to do here. */
const idle = (
  name: string,
  kind: ConfigKind,
  fallback: string,
  about: string,
  why: string,
): BrokerConfig => ({
  name,
  kind,
  fallback,
  about,
  idle: why,
  dynamic: true,
  started: () => fallback,
});

const oneThread = 'a node is single-threaded';
const atStart = 'read only at startup';
const mostRate = '1.7976931348623157E308';

const loadFactor: ConfigKind = { ...ratio };
const rate: ConfigKind = {
  type: configType.double,
  values: 'any',
  read: (text) =>
    /^[0-9]+(\.[0-9]+)?([eE][0-9]{1,3})?$/.test(text.trim())
      ? { text: text.trim() }
      : { problem: 'Not a number of type DOUBLE' },
};

/** Fixed while a node runs, though Kafka's could be altered. */
const fixedHere = (setting: NodeSetting, kind: ConfigKind, about: string): BrokerConfig => ({
  ...fixed(setting, kind, about),
  dynamic: true,
  idle: atStart,
});

const roles = ['broker', 'controller'] as const;
const rolesOf = (node: StartedNode) => roles.filter((role) => node.roles[role]);

function listenersOf(node: StartedNode, addressOf: (listener: ListenerConfig) => Address): string {
  const plain = (name: string, port: number): ListenerConfig => {
    const advertised = { host: node.advertisedHost, port };
    return { name, protocol: 'PLAINTEXT', port, advertised };
  };
  const listeners = {
    broker: node.listeners?.broker ?? [plain('PLAINTEXT', node.brokerPort)],
    controller: [node.listeners?.controller ?? plain('CONTROLLER', node.controllerPort)],
  };
  return rolesOf(node)
    .flatMap((role) => listeners[role])
    .map((listener) => {
      const { host, port } = addressOf(listener);
      return `${listener.name}://${host.includes(':') ? `[${host}]` : host}:${port}`;
    })
    .join(',');
}

/** For who tells settings of topics without being a broker: only `settings` say anything. */
export const anyNodeWith = (settings: NodeConfig['settings']): StartedNode => ({
  nodeId: noNode,
  roles: { broker: false, controller: false },
  rack: null,
  advertisedHost: '',
  brokerPort: 0,
  controllerPort: 0,
  voters: [],
  dataDirectory: '',
  settings,
});

const nodeConfigs: readonly BrokerConfig[] = [
  {
    ...identity('broker.id', int(), "The node's id.", ({ nodeId }) => String(nodeId)),
    fallback: '-1',
  },
  identity('broker.rack', anyText, "The rack of the node's machine.", ({ rack }) => rack),
  identity('log.dirs', anyList, 'Where the node keeps its data.', (node) =>
    [node.dataDirectory, ...(node.moreLogDirectories ?? [])].map(logDirectoryName).join(','),
  ),
  identity('log.dir', anyList, 'The first of log.dirs.', (node) =>
    logDirectoryName(node.dataDirectory),
  ),
  identity('listeners', anyList, 'The addresses on which the node listens.', (node) =>
    listenersOf(node, ({ bindHost, port, advertised }) => ({
      host: bindHost ?? advertised.host,
      port,
    })),
  ),
  identity(
    'advertised.listeners',
    anyList,
    'The addresses that clients and other brokers are given.',
    (node) => listenersOf(node, ({ advertised }) => advertised),
  ),
  identity(
    'controller.listener.names',
    anyList,
    'The listener of the controllers.',
    ({ listeners }) => listeners?.controller.name ?? 'CONTROLLER',
  ),
  identity(
    'inter.broker.listener.name',
    anyText,
    'The listener that brokers use among themselves.',
    ({ listeners }) => {
      const name = listeners?.broker[0]?.name ?? 'PLAINTEXT';
      return name === 'PLAINTEXT' ? null : name;
    },
  ),
  identity(
    'process.roles',
    listOf(...roles),
    'The roles of the node: broker, controller or both.',
    (node) => rolesOf(node).join(','),
  ),
  identity('controller.quorum.voters', anyList, 'The voters of the quorum.', ({ voters }) =>
    voters.map(({ host, nodeId, port }) => `${nodeId}@${host}:${port}`).join(','),
  ),
  identity('node.id', int(0), "The node's id.", ({ nodeId }) => String(nodeId)),
  fixed(
    'addPartitionsToTxnRetryBackoffMaxMs',
    int(0),
    'How long a leader retries adding a partition while the previous transaction is still ending.',
  ),
  fixed(
    'addPartitionsToTxnRetryBackoffMs',
    int(1),
    'How long each of those tries waits at the coordinator.',
  ),
  fixed(
    'autoCreateTopicsEnable',
    boolean,
    'Whether a topic is created when a client first requests it.',
  ),
  fixed(
    'autoLeaderRebalanceEnable',
    boolean,
    'Whether leadership returns to preferred replicas automatically.',
  ),
  fixed(
    'brokerHeartbeatIntervalMs',
    int(),
    "Interval between a broker's heartbeats to the controller.",
  ),
  fixed('brokerSessionTimeoutMs', int(), 'Time without heartbeats after which a broker is fenced.'),
  fixed('connectionsMaxIdleMs', long(), 'How long a connection without requests stays open.'),
  fixed(
    'controlledShutdownTimeoutMs',
    int(),
    'How long a controlled shutdown waits for leadership to move.',
  ),
  fixed(
    'controllerQuorumAppendLingerMs',
    int(0),
    'How long the quorum leader batches records before it writes them.',
  ),
  fixed('controllerQuorumElectionBackoffMaxMs', int(), 'Maximum backoff after a failed election.'),
  fixed('controllerQuorumElectionTimeoutMs', int(), 'How long a voter waits for votes.'),
  fixed(
    'controllerQuorumFetchTimeoutMs',
    int(),
    'Time without contact with the leader after which a voter starts an election.',
  ),
  fixed('controllerQuorumFetchSnapshotMaxBytes', int(1), 'Maximum size of a snapshot chunk.'),
  fixed('controllerQuorumRequestTimeoutMs', int(), 'Timeout of quorum requests.'),
  fixed('controllerQuorumRetryBackoffMs', int(), 'How long the quorum waits before a retry.'),
  fixed('defaultReplicationFactor', int(), 'Default replication factor of new topics.'),
  fixed('fetchMaxBytes', int(1024), 'Maximum size of a fetch response.'),
  fixed(
    'groupConsumerAssignors',
    listOf('uniform', 'range'),
    'Server-side assignors for consumer groups; the first is the default.',
  ),
  fixed(
    'groupConsumerHeartbeatIntervalMs',
    int(1),
    'Heartbeat interval of consumer group members.',
  ),
  fixed('groupConsumerMinSessionTimeoutMs', int(1), 'Minimum session timeout of a group.'),
  fixed('groupConsumerMaxSessionTimeoutMs', int(1), 'Maximum session timeout of a group.'),
  fixed('groupConsumerMinHeartbeatIntervalMs', int(1), 'Minimum heartbeat interval of a group.'),
  fixed('groupConsumerMaxHeartbeatIntervalMs', int(1), 'Maximum heartbeat interval of a group.'),
  fixed('groupConsumerMaxSize', int(1), 'How many members a consumer group may have.'),
  fixed(
    'groupConsumerMigrationPolicy',
    oneOf('bidirectional', 'upgrade', 'downgrade', 'disabled'),
    'Whether classic groups can be converted to consumer groups and back.',
  ),
  fixed('groupConsumerSessionTimeoutMs', int(1), 'Session timeout of consumer group members.'),
  fixed(
    'groupInitialRebalanceDelayMs',
    int(),
    'How long an empty group waits for further members before its first generation.',
  ),
  fixed('groupMaxSessionTimeoutMs', int(), 'Maximum session timeout that a member may request.'),
  fixed('groupMaxSize', int(1), 'How many members a group may have.'),
  fixed('groupMinSessionTimeoutMs', int(), 'Minimum session timeout that a member may request.'),
  fixed(
    'initialBrokerRegistrationTimeoutMs',
    int(),
    'How long a starting broker tries to register before it exits.',
  ),
  fixed(
    'leaderImbalanceCheckIntervalSeconds',
    long(1),
    'Interval between checks of leader balance.',
  ),
  fixed(
    'logDirFailureTimeoutMs',
    long(1),
    'How long a broker keeps running if it cannot report a failed log directory to the ' +
      'controller.',
  ),
  fixed(
    'logScrubIntervalMs',
    long(1),
    'Interval at which all records are reread to detect corruption. Ordeal only.',
  ),
  fixed('logRetentionCheckIntervalMs', long(1), 'Interval between retention checks.'),
  fixed(
    'maxIncrementalFetchSessionCacheSlots',
    int(0),
    'How many fetch sessions a broker keeps (KIP-227).',
  ),
  fixed('metadataLogMaxRecordBytesBetweenSnapshots', long(1), 'Log growth that causes a snapshot.'),
  fixed('metadataLogMaxSnapshotIntervalMs', long(0), 'Record age that causes a snapshot.'),
  fixed('metadataLogSegmentBytes', int(8388608), 'Maximum size of a metadata log segment.'),
  fixed('metadataLogSegmentMs', long(), 'Maximum time span of a metadata log segment.'),
  fixed('metadataMaxRetentionBytes', long(), 'Size to which snapshots and their log are trimmed.'),
  fixed('metadataMaxRetentionMs', long(), 'Age at which old snapshots and their log are deleted.'),
  fixed('numPartitions', int(1), 'Default partition count of new topics.'),
  fixed('offsetMetadataMaxBytes', int(), 'Maximum size of the metadata of a committed offset.'),
  fixed(
    'offsetsCommitTimeoutMs',
    int(1),
    'How long a coordinator waits for its records to be replicated.',
  ),
  fixed('offsetsLoadBufferSize', int(1), 'Read size when a coordinator loads its partition.'),
  fixed('offsetsRetentionCheckIntervalMs', long(1), 'Interval between checks for expired offsets.'),
  fixed('offsetsRetentionMinutes', int(1), 'How long the offsets of an inactive group are kept.'),
  fixed('offsetsTopicNumPartitions', int(1), 'How many partitions the offsets topic gets.'),
  fixed('offsetsTopicReplicationFactor', short(1), 'How many replicas the offsets topic gets.'),
  fixed('offsetsTopicSegmentBytes', int(1), 'How large segments of the offsets topic are.'),
  fixed(
    'queuedMaxRequestBytes',
    long(),
    'Bytes of pending requests at which a listener stops reading.',
  ),
  fixed(
    'queuedMaxRequestsPerConnection',
    int(1),
    'Number of pending requests at which a connection is no longer read. Ordeal only.',
  ),
  fixed('replicaFetchBackoffMs', int(0), 'How long a follower waits after a fetch that failed.'),
  fixed('replicaFetchMaxBytes', int(0), 'How much a follower fetches of one partition.'),
  fixed('replicaFetchResponseMaxBytes', int(0), 'How much a follower fetches at once.'),
  fixed('replicaFetchWaitMaxMs', int(), "How long a follower's fetch waits for records."),
  fixed(
    'replicaHighWatermarkCheckpointIntervalMs',
    long(),
    'How often high watermarks are written to the disk.',
  ),
  fixed('replicaLagTimeMaxMs', long(), 'How long a follower may lag before it leaves the ISR.'),
  {
    ...fixed(
      'replicaSelectorClass',
      anyText,
      'Selects the replica that a consumer reads from (KIP-392); the default is the leader.',
    ),
    fallback: null,
    started: ({ settings }) => settings.replicaSelectorClass || null,
  },
  fixed('replicaSocketTimeoutMs', int(), "Timeout of a follower's requests."),
  fixed('requestTimeoutMs', int(), "Timeout of a broker's requests to the controller."),
  {
    ...fixed(
      'serveKafka3Versions',
      boolean,
      'Whether brokers also serve the request versions that Kafka 4 removed (KIP-896). Ordeal only, and listed only when set.',
    ),
    isListedOnlyIfSet: true,
  },
  fixed('socketRequestMaxBytes', int(1), 'Maximum size of a request.'),
  fixed(
    'transactionAbortTimedOutTransactionCleanupIntervalMs',
    int(1),
    'Interval between checks for timed-out transactions.',
  ),
  fixed(
    'transactionMaxTimeoutMs',
    int(1),
    'Maximum transaction timeout that a producer may request.',
  ),
  fixed(
    'transactionRemoveExpiredTransactionCleanupIntervalMs',
    int(1),
    'Interval between checks for expired transactional ids.',
  ),
  fixed(
    'transactionStateLogLoadBufferSize',
    int(1),
    'Read size when a coordinator loads its partition.',
  ),
  fixed(
    'transactionStateLogMinIsr',
    int(1),
    'How many replicas of the transactions topic must be in sync.',
  ),
  fixed(
    'transactionStateLogNumPartitions',
    int(1),
    'How many partitions the transactions topic gets.',
  ),
  fixed(
    'transactionStateLogReplicationFactor',
    short(1),
    'How many replicas the transactions topic gets.',
  ),
  fixed(
    'transactionStateLogSegmentBytes',
    int(1),
    'How large segments of the transactions topic are.',
  ),
  fixed('transactionVersion', int(0), 'The transaction.version of a new cluster. Ordeal only.'),
  fixed(
    'transactionalIdExpirationMs',
    int(1),
    'Time after which an unused transactional id expires.',
  ),
  fixedHere('logCleanerBackoffMs', long(0), 'How long the cleaner sleeps when it has no work.'),
  fixedHere('logCleanerDedupeBufferSize', long(), 'Memory in which the cleaner keeps keys.'),
  fixedHere('logCleanerIoBufferSize', int(0), 'Read size of the cleaner.'),
  {
    ...fixedHere('logCleanerIoMaxBytesPerSecond', rate, 'How fast the cleaner reads and writes.'),
    fallback: mostRate,
    started: ({ settings: { logCleanerIoMaxBytesPerSecond: most } }) =>
      most === Number.MAX_VALUE ? mostRate : String(most),
  },
  fixedHere('maxConnections', int(0), 'Maximum number of connections to a broker.'),
  fixedHere(
    'producerIdExpirationMs',
    int(1),
    'Time after which the state of an inactive producer expires.',
  ),
];

/** As in Kafka, these can be set only while the broker runs. */
const throttleRates: readonly BrokerConfig[] = (
  [
    [throttleConfigs.follower.rate, 'Follower-side replication throttle'],
    [throttleConfigs.leader.rate, 'Leader-side replication throttle'],
    [throttleConfigs.directory.rate, 'Throttle on moves between log directories'],
  ] as const
).map(([name, about]) => ({
  name,
  kind: long(0),
  fallback: unlimited,
  about: `${about}, in bytes per second.`,
  idle: null,
  dynamic: true,
  started: () => unlimited,
}));

const idleConfigs: readonly BrokerConfig[] = [
  idle('background.threads', int(1), '10', 'Threads for work in the background.', oneThread),
  idle(
    'log.cleaner.io.buffer.load.factor',
    loadFactor,
    '0.9',
    "How full the cleaner's table of keys may be.",
    'the table grows with its keys',
  ),
  idle('log.cleaner.threads', int(0), '1', 'Threads of the cleaner.', oneThread),
  idle(
    'max.connection.creation.rate',
    int(0),
    '2147483647',
    'Maximum number of new connections per second.',
    'only the number of connections is limited',
  ),
  idle(
    'max.connections.per.ip',
    int(0),
    '2147483647',
    'Maximum number of connections from one address.',
    'only the total number of connections is limited',
  ),
  idle('num.io.threads', int(1), '8', 'Threads that work on requests.', oneThread),
  idle('num.network.threads', int(1), '3', 'Threads that read and write.', oneThread),
  idle(
    'num.recovery.threads.per.data.dir',
    int(1),
    '2',
    'Threads that open logs at a start.',
    oneThread,
  ),
  idle('num.replica.fetchers', int(), '1', 'Threads that fetch from one leader.', oneThread),
  idle(
    'transaction.partition.verification.enable',
    boolean,
    'true',
    'Whether a leader verifies that its partition is part of the transaction.',
    'verification is always on',
  ),
];

/** The setting of brokers behind one of topics. */
function behind(topic: TopicConfig): BrokerConfig[] {
  const { broker, setting, kind, fallback, about, brokerFallback } = topic;
  if (broker === null) return [];
  const started = ({ settings }: StartedNode): string | null => {
    const value = setting === null ? null : settings.topicDefaults[setting];
    const isGiven = value !== null && setting !== null && value !== defaultTopicSettings[setting];
    if (isGiven) return settingText(value);
    return brokerFallback === null ? fallback : null;
  };
  return [
    {
      name: broker,
      kind,
      fallback: brokerFallback === null ? fallback : null,
      about: `For topics that do not set ${topic.name}. ${about}`,
      idle: topic.idle,
      dynamic: true,
      started,
      ...(brokerFallback === null ? {} : { otherwise: brokerFallback }),
    },
  ];
}

/** What stands behind those of the settings above that are not given. */
const hours: readonly BrokerConfig[] = topicConfigs.flatMap(({ brokerFallback, broker, kind }) =>
  brokerFallback === null
    ? []
    : [
        {
          name: brokerFallback.name,
          kind: brokerFallback.name.endsWith('hours') ? int() : kind,
          fallback: brokerFallback.value,
          about: `Used when ${broker} is not set.`,
          idle: null,
          dynamic: false,
          started: () => brokerFallback.value,
        },
      ],
);

/** Sorted by name. */
export const brokerConfigs: readonly BrokerConfig[] = [
  ...nodeConfigs,
  ...shareSettingRows.map(([name, [, least, most, about]]) =>
    fixed(name, most === 32_767 ? short(least) : int(least, most), about),
  ),
  ...throttleRates,
  ...idleConfigs,
  ...absentConfigs.map((config) => ({ ...config, started: () => config.fallback })),
  ...topicConfigs.flatMap(behind),
  ...hours,
].sort((a, b) => (a.name < b.name ? -1 : 1));

const configByName = byName(brokerConfigs);

export const brokerConfig = (name: string): BrokerConfig | undefined => configByName.get(name);

/** Why brokers may not get these values; null where they may. `values` are all that is set. */
export function brokerConfigsProblem(values: ReadonlyMap<string, string>): string | null {
  for (const [name, value] of values) {
    const config = configByName.get(name);
    // Kafka keeps unknown names for its plugins. A security setting must not seem to be in force.
    if (config === undefined && !isSecuritySetting(name)) continue;
    if (!config?.dynamic) return `Cannot update these configs dynamically: ${name}`;
    const wrong = valueProblem(config, value);
    if (wrong !== null) return wrong;
    if (isUnsupported(config, value)) return `${name} is not supported (${config.idle}): remove it`;
  }
  return null;
}
