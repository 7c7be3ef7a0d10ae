/** The command and the `server.properties` of an Apache Kafka node, from a node's configuration. */

import { quote } from 'shlex';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { NewTopic } from '../../kafka/client/admin/admin.ts';
import type { NodeConfig } from '../../kafka/config.ts';
import { brokerConfigs } from '../../kafka/metadata/broker-configs.ts';
import type { Job } from '../../services/commands/runner.ts';
import { machineSchema, type OwnMachine } from '../../services/context/machines.ts';
import type { ApacheKafka } from '../run/distribution.ts';
import type { ApacheFields } from '../scenario/apache-fields.ts';
import { isBefore } from '../scenario/apache-versions.ts';

const [propertiesFile, argumentsFile] = ['server.properties', 'java.args'];

/** Relative to the node's scratch directory. The first also has the metadata log. */
export const logDirectoriesOf = ({ moreLogDirectories = [] }: NodeConfig): string[] => [
  'data',
  ...moreLogDirectories,
];

/** A trial is short and restarts its nodes, so the JVM is tuned to start quickly. */
const javaOptions = [
  ...['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'],
  // Otherwise the compiler asks for the free memory after each method.
  '-XX:-UseDynamicNumberOfCompilerThreads',
  ...['-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote'],
  ...['-Dorg.apache.logging.log4j.level=INFO', '-Dorg.slf4j.simpleLogger.showDateTime=true'],
];

const loggingFile = 'log4j.properties';
/** A distribution before 4.0 prints nothing without these, and checks read a node's output. */
const log4j1Properties = [
  'log4j.rootLogger=INFO, out',
  'log4j.appender.out=org.apache.log4j.ConsoleAppender',
  'log4j.appender.out.layout=org.apache.log4j.PatternLayout',
  'log4j.appender.out.layout.ConversionPattern=%r [%t] %p %c - %m%n',
  '',
].join('\n');

const file = `{{scratch}}/${propertiesFile}`;
const formatted = '/kafka/formatted';
const libsOf = ({ version }: ApacheKafka): string => `/kafka/${version}/libs`;
const classesOf = ({ version }: ApacheKafka): string => `/kafka/${version}/classes`;

/** A node's digest does not depend on the place of the jars. */
const jvmOf = (apache: ApacheKafka): string[] => [
  apache.java,
  ...javaOptions,
  ...['-cp', apache.names.map((name) => `${libsOf(apache)}/${name}`).join(':')],
];

const formatting = (apache: ApacheKafka, clusterId: string): string[] => [
  ...jvmOf(apache),
  ...['kafka.tools.StorageTool', 'format', '-t', clusterId, '-c', file],
];

/** Nodes that differ only in other lines of their properties share their formatted storage. */
const readByFormatting =
  /^(process\.roles|node\.id|controller\.quorum\.voters|log\.dirs|metadata\.log\.dir|unstable\.)/;
const isReadByFormatting = (line: string): boolean =>
  readByFormatting.test(line) || /^[^=]*(listener|inter\.broker)/.test(line);

const singleNode = [
  'process.roles=broker,controller',
  'node.id=1',
  'controller.quorum.voters=1@localhost:9093',
  'controller.listener.names=CONTROLLER',
  'listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
  'log.dirs=/tmp/data',
  '',
].join('\n');

/** Archives the classes that a node loads, so that each start costs less. */
function archiving(apache: ApacheKafka): Job {
  const line = (words: string[]): string => `java ${words.slice(1).map(quote).join(' ')}`;
  const node = [
    ...jvmOf(apache),
    '-XX:ArchiveClassesAtExit={{scratch}}/all.jsa',
    'kafka.Kafka',
    file,
  ];
  const script = `${line(formatting(apache, 'archive'))}; ${line(node)} & sleep 8; kill $!; wait`;
  return {
    description: `Archiving the classes of Apache Kafka ${apache.version}`,
    command: ['/bin/sh', '-c', `${script}; test -s {{scratch}}/all.jsa`],
    env: { PATH: `${apache.java.replace(/\/java$/, '')}:/usr/bin:/bin` },
    files: { [propertiesFile]: singleNode },
    mounts: { [libsOf(apache)]: apache.jars },
    seed: 0,
  };
}

/** The arguments of the formatting that set the metadata version and the features. */
function levelsOf(
  { version }: ApacheKafka,
  { settings }: NodeConfig,
  fields: ApacheFields,
): string[] {
  const { metadataVersion, features } = fields;
  if (features && isBefore(version, '3.8'))
    throw new InvalidInputError(`apache.features: Apache Kafka ${version} has none: remove it`);
  const hasFeature = !isBefore(metadataVersion ?? version, '4.0');
  const all = {
    ...(hasFeature && { 'transaction.version': settings.transactionVersion }),
    ...features,
  };
  return [
    ...(metadataVersion ? ['--release-version', metadataVersion] : []),
    ...Object.entries(all).flatMap(([name, level]) => ['--feature', `${name}=${level}`]),
  ];
}

/** The files in `{{scratch}}` from which a node starts with this release. */
export function nodeFiles(
  release: ApacheKafka,
  config: NodeConfig,
  fields: ApacheFields,
): Record<string, string> {
  // The JVM starts without an archive if there is none.
  const words = [...jvmOf(release).slice(1), `-XX:SharedArchiveFile=${classesOf(release)}/all.jsa`];
  const usesLog4j1 = release.names.some((name) => /^slf4j-(reload4j|log4j12)-/.test(name));
  if (usesLog4j1) words.push(`-Dlog4j.configuration=file:{{scratch}}/${loggingFile}`);
  return {
    ...(usesLog4j1 && { [loggingFile]: log4j1Properties }),
    [propertiesFile]: nodeProperties(config, release.version, fields.settings),
    [argumentsFile]: words.map((word) => JSON.stringify(word)).join('\n'),
  };
}

/** Throws InvalidInputError for a field that this version lacks. */
export function nodeMachine(
  apache: ApacheKafka,
  config: NodeConfig,
  fields: ApacheFields = {},
): OwnMachine {
  const { nodeId, roles, clusterId } = config;
  const properties = nodeProperties(config, apache.version, fields.settings);
  const format = [...formatting(apache, clusterId), ...levelsOf(apache, config, fields)];
  const releases = [apache, apache.upgrade ?? apache].map((release) => {
    const archive = release.outputOf(archiving(release));
    return { [libsOf(release)]: release.jars, ...(archive && { [classesOf(release)]: archive }) };
  });
  const storage = apache.outputOf({
    description: `Formatting ${logDirectoriesOf(config).join(', ')} of node ${nodeId} as ${/\.roles=(.*)/.exec(properties)![1]}`,
    command: format,
    files: { [propertiesFile]: properties.split(/^/m).filter(isReadByFormatting).join('') },
    mounts: { [libsOf(apache)]: apache.jars },
    seed: nodeId,
  });
  return machineSchema.parse({
    command: [apache.java, `@{{scratch}}/${argumentsFile}`, 'kafka.Kafka', file],
    cwd: '/',
    mounts: Object.assign(storage ? { [formatted]: storage } : {}, ...releases),
    defaultEnv: false,
    server: {
      port: roles.broker ? config.brokerPort : config.controllerPort,
      prepare: storage ? ['/bin/cp', '-R', `${formatted}/.`, '{{scratch}}'] : format,
    },
  });
}

function shareMinimums(settings: Readonly<Record<string, string>>): Record<string, string> {
  const usual = {
    'session.timeout.ms': 45_000,
    'heartbeat.interval.ms': 5_000,
    'record.lock.duration.ms': 15_000,
  };
  return Object.fromEntries(
    Object.entries(usual).flatMap(([name, least]) => {
      const [value, min] = [settings[`group.share.${name}`], `group.share.min.${name}`];
      return Number(value) < Number(settings[min] ?? least) ? [[min, value!]] : [];
    }),
  );
}

/** A setting that the scenario leaves alone keeps Apache Kafka's default. */
export function nodeProperties(
  config: NodeConfig,
  version = '4.4',
  more: ApacheFields['settings'] = {},
): string {
  const changed = brokerConfigs.flatMap(({ name, started, fallback }) => {
    const value = started(config);
    const isOwn = /^(broker\.id|log\.dirs?|transaction\.version|serve\.kafka3\.versions)$/.test(
      name,
    );
    return value === null || value === fallback || isOwn ? [] : [[name, value] as const];
  });
  const { groupConsumerSessionTimeoutMs, groupConsumerMinSessionTimeoutMs } = config.settings;
  const { groupConsumerHeartbeatIntervalMs, groupConsumerMinHeartbeatIntervalMs } = config.settings;
  const { 'log.segment.bytes': segmentBytes, ...settings } = Object.fromEntries(changed);
  // Before 3.9, a controller must not advertise its listener.
  if (isBefore(version, '3.9')) {
    const [own] = settings['advertised.listeners']?.match(/PLAINTEXT:[^,]*/) ?? [];
    if (own) settings['advertised.listeners'] = own;
    else delete settings['advertised.listeners'];
  }
  const all = {
    'log.cleaner.dedupe.buffer.size': 4_194_304,
    ...settings,
    // A node's own name leads into the simulated network, so it cannot listen there.
    listeners: (settings.listeners ?? 'PLAINTEXT://:9092').replace(/\/\/[^:]*/g, '//'),
    // Since 4.1, the public setting allows no segment below 1 MiB.
    ...(segmentBytes && {
      [`${isBefore(version, '4.1') ? '' : 'internal.'}log.segment.bytes`]: segmentBytes,
    }),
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
    ...shareMinimums(settings),
    // Otherwise retention begins only 30 s after each start.
    'log.initial.task.delay.ms': 0,
    ...more,
  };
  return Object.entries(all)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}

/** Before 4.1, the public setting allows small segments, and the internal one does not exist. */
export function topicFor<T extends Pick<NewTopic, 'configs'>>(topic: T, version: string): T {
  const { 'internal.segment.bytes': bytes, ...others } = topic.configs ?? {};
  if (bytes === undefined || !isBefore(version, '4.1')) return topic;
  return { ...topic, configs: { ...others, 'segment.bytes': bytes } };
}
