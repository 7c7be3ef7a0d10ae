/** The command and the `server.properties` of an Apache Kafka node, from a node's configuration. */

import type { NodeConfig } from '../../kafka/config.ts';
import { brokerConfigs } from '../../kafka/metadata/broker-configs.ts';
import { machineSchema, type OwnMachine } from '../../services/machines/schema.ts';
import type { ApacheKafka } from './distribution.ts';

export const propertiesFile = 'server.properties';

/** Relative to the node's scratch directory. The first also has the metadata log. */
export const logDirectoriesOf = ({ moreLogDirectories = [] }: NodeConfig): string[] => [
  'data',
  ...moreLogDirectories,
];

/** A trial is short and restarts its nodes, so the JVM is tuned to start quickly. */
const javaOptions = [
  ...['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'],
  ...['-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote'],
  ...['-Dorg.apache.logging.log4j.level=INFO', '-Dorg.slf4j.simpleLogger.showDateTime=true'],
];

export function nodeMachine({ java, classPath }: ApacheKafka, config: NodeConfig): OwnMachine {
  const jvm = [java, ...javaOptions, '-cp', classPath];
  const file = `{{scratch}}/${propertiesFile}`;
  const feature = `transaction.version=${config.settings.transactionVersion}`;
  const format = ['format', '-t', config.clusterId, '-c', file, '--feature', feature];
  return machineSchema.parse({
    command: [...jvm, 'kafka.Kafka', file],
    cwd: '/',
    defaultEnv: false,
    server: {
      port: config.roles.broker ? config.brokerPort : config.controllerPort,
      prepare: [...jvm, 'kafka.tools.StorageTool', ...format],
    },
  });
}

/** A setting that the scenario leaves alone keeps Apache Kafka's default. */
export function nodeProperties(config: NodeConfig): string {
  const changed = brokerConfigs.flatMap(({ name, started, fallback }) => {
    const value = started(config);
    const isOwn = /^(broker\.id|log\.dirs?|transaction\.version)$/.test(name);
    return value === null || value === fallback || isOwn ? [] : [[name, value] as const];
  });
  const { groupConsumerSessionTimeoutMs, groupConsumerMinSessionTimeoutMs } = config.settings;
  const { groupConsumerHeartbeatIntervalMs, groupConsumerMinHeartbeatIntervalMs } = config.settings;
  const { 'log.segment.bytes': segmentBytes, ...settings } = Object.fromEntries(changed);
  const all = {
    'log.cleaner.dedupe.buffer.size': 4_194_304,
    ...settings,
    // The public setting allows no segment below 1 MiB.
    ...(segmentBytes && { 'internal.log.segment.bytes': segmentBytes }),
    'log.dirs': logDirectoriesOf(config)
      .map((name) => `{{scratch}}/${name}`)
      .join(),
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    // Apache Kafka rejects a default that is below the least value for a group.
    'group.consumer.min.session.timeout.ms': Math.min(
      groupConsumerMinSessionTimeoutMs,
      groupConsumerSessionTimeoutMs,
    ),
    'group.consumer.min.heartbeat.interval.ms': Math.min(
      groupConsumerMinHeartbeatIntervalMs,
      groupConsumerHeartbeatIntervalMs,
    ),
    // Otherwise retention begins only 30 s after each start.
    'log.initial.task.delay.ms': 0,
  };
  return Object.entries(all)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}
