/**
 * Settings of Apache Kafka 4.3's brokers for which there is nothing to set here. Tools ask for
 * them, so they are told with their defaults, and those that Kafka lets alter are kept.
 */
import { type ConfigDef, type ConfigKind, configType } from './config-def.ts';
import { anyList, anyText, boolean, int, long } from './config-kinds.ts';

type Row = readonly [name: string, kind: ConfigKind, fallback: string | null, altered?: 'dynamic'];
type AbsentConfig = ConfigDef & { readonly dynamic: boolean };

const className: ConfigKind = { ...anyText, type: configType.class };
const alwaysSo = 'the default is always used';

const family = (about: string, idle: string, rows: readonly Row[]): AbsentConfig[] =>
  rows.map(([name, kind, fallback, altered]) => ({
    name,
    kind,
    fallback,
    about,
    idle,
    dynamic: altered === 'dynamic',
  }));

export const absentConfigs: readonly AbsentConfig[] = [
  family('A setting of share groups (KIP-932).', 'assignments and writes are not tunable', [
    ['group.share.assignment.interval.ms', int(0), '1000', 'dynamic'],
    ['group.share.max.assignment.interval.ms', int(0), '15000'],
    ['group.share.min.assignment.interval.ms', int(0), '0'],
    ['group.share.assignors', anyList, 'simple'],
    ['share.coordinator.append.linger.ms', int(-1), '-1'],
    ['share.coordinator.cached.buffer.max.bytes', int(524288), '1048588', 'dynamic'],
    ['share.coordinator.state.topic.compression.codec', int(), '0'],
    ['share.coordinator.threads', int(1), '1'],
    ['share.fetch.purgatory.purge.interval.requests', int(), '1000'],
  ]),
  family('A setting of streams groups (KIP-1071).', 'streams groups are not supported', [
    ['group.streams.assignment.interval.ms', int(0), '1000', 'dynamic'],
    ['group.streams.max.assignment.interval.ms', int(0), '15000'],
    ['group.streams.min.assignment.interval.ms', int(0), '0'],
    ['group.streams.initial.rebalance.delay.ms', int(0), '3000'],
    ['group.streams.heartbeat.interval.ms', int(1), '5000'],
    ['group.streams.max.heartbeat.interval.ms', int(1), '15000'],
    ['group.streams.max.session.timeout.ms', int(1), '60000'],
    ['group.streams.max.size', int(1), '2147483647'],
    ['group.streams.max.standby.replicas', int(0), '2'],
    ['group.streams.min.heartbeat.interval.ms', int(1), '5000'],
    ['group.streams.min.session.timeout.ms', int(1), '45000'],
    ['group.streams.num.standby.replicas', int(0), '0'],
    ['group.streams.session.timeout.ms', int(1), '45000'],
  ]),
  family('A setting of tiered storage (KIP-405).', 'there is no remote storage', [
    ['follower.fetch.last.tiered.offset.enable', boolean, 'false', 'dynamic'],
    ['remote.fetch.max.wait.ms', int(1), '500', 'dynamic'],
    ['remote.list.offsets.request.timeout.ms', long(1), '30000', 'dynamic'],
    ['remote.log.index.file.cache.total.size.bytes', long(1), '1073741824', 'dynamic'],
    ['remote.log.manager.copier.thread.pool.size', int(1), '10', 'dynamic'],
    ['remote.log.manager.copy.max.bytes.per.second', long(1), '9223372036854775807', 'dynamic'],
    ['remote.log.manager.copy.quota.window.num', int(1), '11'],
    ['remote.log.manager.copy.quota.window.size.seconds', int(1), '1'],
    ['remote.log.manager.expiration.thread.pool.size', int(1), '10', 'dynamic'],
    ['remote.log.manager.fetch.max.bytes.per.second', long(1), '9223372036854775807', 'dynamic'],
    ['remote.log.manager.fetch.quota.window.num', int(1), '11'],
    ['remote.log.manager.fetch.quota.window.size.seconds', int(1), '1'],
    ['remote.log.manager.follower.thread.pool.size', int(1), '2', 'dynamic'],
    ['remote.log.manager.task.interval.ms', long(1), '30000'],
    ['remote.log.manager.thread.pool.size', int(1), '2'],
    ['remote.log.metadata.custom.metadata.max.bytes', int(0), '128'],
    [
      'remote.log.metadata.manager.class.name',
      anyText,
      'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager',
    ],
    ['remote.log.metadata.manager.class.path', anyText, null],
    ['remote.log.metadata.manager.impl.prefix', anyText, 'rlmm.config.'],
    ['remote.log.metadata.manager.listener.name', anyText, null],
    ['remote.log.reader.max.pending.tasks', int(1), '100'],
    ['remote.log.reader.threads', int(1), '10', 'dynamic'],
    ['remote.log.storage.manager.class.name', anyText, null],
    ['remote.log.storage.manager.class.path', anyText, null],
    ['remote.log.storage.manager.impl.prefix', anyText, 'rsm.config.'],
    ['remote.log.storage.system.enable', boolean, 'false'],
  ]),
  family('How replication throttles are measured.', alwaysSo, [
    ['alter.log.dirs.replication.quota.window.num', int(1), '11'],
    ['alter.log.dirs.replication.quota.window.size.seconds', int(1), '1'],
    ['replication.quota.window.num', int(1), '11'],
    ['replication.quota.window.size.seconds', int(1), '1'],
  ]),
  family('How quotas are measured.', 'only quota.window.* of serve and cluster() changes that', [
    ['client.quota.callback.class', className, null],
    ['controller.quota.window.num', int(1), '11'],
    ['controller.quota.window.size.seconds', int(1), '1'],
    ['quota.window.num', int(1), '11'],
    ['quota.window.size.seconds', int(1), '1'],
  ]),
  family('How metrics are collected and reported.', 'the only metrics are those of /metrics', [
    ['kafka.metrics.polling.interval.secs', int(1), '10'],
    ['kafka.metrics.reporters', anyList, ''],
    ['metric.reporters', anyList, 'org.apache.kafka.common.metrics.JmxReporter', 'dynamic'],
    ['metrics.num.samples', int(1), '2'],
    ['metrics.recording.level', anyText, 'INFO'],
    ['metrics.sample.window.ms', long(1), '30000'],
    ['telemetry.max.bytes', int(1), '1048576'],
  ]),
  family('A Java policy class that validates requests.', 'no classes are loaded', [
    ['alter.config.policy.class.name', className, null],
    ['create.topic.policy.class.name', className, null],
  ]),
  family(
    'How the metadata log is kept.',
    'the metadata log stays in the first log directory and gets no idle records',
    [
      ['metadata.log.dir', anyText, null],
      ['metadata.max.idle.interval.ms', int(0), '500'],
    ],
  ),
  family(
    'Number of requests between purges of completed delayed operations.',
    'a request is removed as soon as it completes',
    [
      ['delete.records.purgatory.purge.interval.requests', int(), '1'],
      ['fetch.purgatory.purge.interval.requests', int(), '1000'],
      ['producer.purgatory.purge.interval.requests', int(), '1000'],
    ],
  ),
  family('How work is handed to threads.', 'a node is single-threaded', [
    ['group.coordinator.append.linger.ms', int(-1), '-1'],
    ['group.coordinator.background.threads', int(1), '2'],
    ['group.coordinator.cached.buffer.max.bytes', int(524288), '1048588', 'dynamic'],
    ['group.coordinator.threads', int(1), '4'],
    ['num.replica.alter.log.dirs.threads', int(), null],
    ['queued.max.requests', int(1), '500'],
  ]),
  family(
    'Socket buffers and timeouts.',
    "the system's buffer sizes are used, and these timeouts are fixed",
    [
      ['controller.socket.timeout.ms', int(), '30000'],
      ['replica.socket.receive.buffer.bytes', int(), '65536'],
      ['socket.connection.setup.timeout.max.ms', long(), '30000'],
      ['socket.connection.setup.timeout.ms', long(), '10000'],
      ['socket.listen.backlog.size', int(1), '50'],
      ['socket.receive.buffer.bytes', int(), '102400'],
      ['socket.send.buffer.bytes', int(), '102400'],
    ],
  ),
  family(
    'How nodes find each other.',
    'a node knows the voters, and opens its listeners in a fixed order',
    [
      ['controller.quorum.bootstrap.servers', anyList, ''],
      ['early.start.listeners', anyList, null],
    ],
  ),
  family(
    'How often recovery points and starts of logs are written to the disk.',
    'they are written without a separate interval',
    [
      ['log.flush.offset.checkpoint.interval.ms', int(0), '60000'],
      ['log.flush.start.offset.checkpoint.interval.ms', int(0), '60000'],
    ],
  ),
  family(
    'Connection limits for specific addresses.',
    'only the total number of connections is limited',
    [['max.connections.per.ip.overrides', anyText, '', 'dynamic']],
  ),
  family(
    'How often a target assignment may be computed.',
    'it is computed in the heartbeat that needs it',
    [
      ['group.consumer.assignment.interval.ms', int(0), '1000', 'dynamic'],
      ['group.consumer.max.assignment.interval.ms', int(0), '15000'],
      ['group.consumer.min.assignment.interval.ms', int(0), '0'],
    ],
  ),
  family('Log directories that get no new replicas (KIP-1066).', 'no directory is cordoned', [
    ['cordoned.log.dirs', anyList, '', 'dynamic'],
  ]),
  family('Java classes that resolve variables in settings.', 'no classes are loaded', [
    ['config.providers', anyList, '', 'dynamic'],
  ]),
  family('How controllers join and fetch.', alwaysSo, [
    ['controller.quorum.auto.join.enable', boolean, 'false'],
    ['controller.quorum.fetch.max.bytes', int(1), '1048576'],
  ]),
  family('Enables the named feature.', alwaysSo, [
    ['controlled.shutdown.enable', boolean, 'true'],
    ['delete.topic.enable', boolean, 'true'],
    ['log.cleaner.enable', boolean, 'true'],
    ['transaction.two.phase.commit.enable', boolean, 'false'],
  ]),
  family('The protocols of groups.', 'classic and consumer are always on, and streams never', [
    ['group.coordinator.rebalance.protocols', anyList, 'classic,consumer,streams'],
  ]),
  family('Used when log.retention.ms is not set.', alwaysSo, [
    ['log.retention.minutes', int(), null],
  ]),
  family('Maximum number of partitions in a DescribeTopicPartitions response.', alwaysSo, [
    ['max.request.partition.size.limit', int(1), '2000'],
  ]),
  family('The codec of the offsets topic; 0 is none.', alwaysSo, [
    ['offsets.topic.compression.codec', int(), '0'],
  ]),
  family("How many bytes a follower's fetch waits for.", alwaysSo, [
    ['replica.fetch.min.bytes', int(), '1'],
  ]),
].flat();
