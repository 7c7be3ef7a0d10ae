/**
 * Settings of groups (KIP-848, KIP-932, KIP-1071) and of client metrics (KIP-714). Those of
 * consumer and share groups do their work; the others are kept and told.
 */

import type { NodeSettings } from '../config.ts';
import { type ShareSettings, shareSettingsOf } from '../share/settings.ts';
import { byName, type ConfigDef, type ConfigKind, configType, valueProblem } from './config-def.ts';
import { boolean, int, list, oneOf } from './config-kinds.ts';

const noGroups = 'streams groups are not supported';
const noTelemetry = 'client metrics are not collected';

const group = (name: string, kind: ConfigKind, fallback: string, about: string): ConfigDef => ({
  name,
  kind,
  fallback,
  about,
  idle: name.startsWith('streams.') ? noGroups : null,
});

const offsetReset: ConfigKind = {
  type: configType.string,
  values: 'latest, earliest, by_duration:<ISO 8601 duration>',
  read(text) {
    const value = text.trim();
    const known =
      /^(latest|earliest|by_duration:P(?=.)(\d+D)?(T(?=.)(\d+H)?(\d+M)?(\d+(\.\d{1,9})?S)?)?)$/;
    return known.test(value)
      ? { text: value }
      : { problem: 'Expected latest, earliest or by_duration' };
  },
};

/** Sorted by name. Those without effect have the default bounds of a broker. */
export const groupConfigs: readonly ConfigDef[] = [
  {
    ...group(
      'consumer.assignment.interval.ms',
      int(0, 15_000),
      '1000',
      'How often a target assignment may be computed.',
    ),
    idle: 'it is computed in the heartbeat that needs it',
  },
  group(
    'consumer.heartbeat.interval.ms',
    int(1),
    '5000',
    'Heartbeat interval of consumer group members, within the bounds that the broker sets.',
  ),
  group(
    'consumer.session.timeout.ms',
    int(1),
    '45000',
    'Session timeout of consumer group members, within the bounds that the broker sets.',
  ),
  {
    ...group(
      'share.assignment.interval.ms',
      int(0, 15_000),
      '1000',
      'How often a target assignment may be computed.',
    ),
    idle: 'it is computed in the heartbeat that needs it',
  },
  group(
    'share.auto.offset.reset',
    offsetReset,
    'latest',
    'Where a share group without a position begins.',
  ),
  group(
    'share.delivery.count.limit',
    int(2),
    '5',
    'How often a share group delivers a record at most, within the bounds that the broker sets.',
  ),
  group(
    'share.heartbeat.interval.ms',
    int(1),
    '5000',
    'Heartbeat interval of share group members, within the bounds that the broker sets.',
  ),
  group(
    'share.isolation.level',
    oneOf('read_committed', 'read_uncommitted'),
    'read_uncommitted',
    'Whether a share group sees records of open transactions.',
  ),
  group(
    'share.partition.max.record.locks',
    int(100),
    '2000',
    'Records in flight per partition of a share group, within the bounds that the broker sets.',
  ),
  group(
    'share.record.lock.duration.ms',
    int(1000),
    '30000',
    'How long a record is locked to a share group member, within the bounds that the broker sets.',
  ),
  group(
    'share.renew.acknowledge.enable',
    boolean,
    'true',
    'Whether a member of a share group may renew a lock.',
  ),
  group(
    'share.session.timeout.ms',
    int(1),
    '45000',
    'Session timeout of share group members, within the bounds that the broker sets.',
  ),
  group(
    'streams.assignment.interval.ms',
    int(0, 15_000),
    '1000',
    'How often a target assignment may be computed.',
  ),
  group(
    'streams.heartbeat.interval.ms',
    int(5000, 15_000),
    '5000',
    'Heartbeat interval of streams group members.',
  ),
  group(
    'streams.initial.rebalance.delay.ms',
    int(0),
    '3000',
    'How long a new streams group waits for further members.',
  ),
  group(
    'streams.num.standby.replicas',
    int(0, 2),
    '0',
    'How many standby copies each stateful task of a streams group has.',
  ),
  group(
    'streams.session.timeout.ms',
    int(45_000, 60_000),
    '45000',
    'Session timeout of streams group members.',
  ),
];

const anyList = list('list', () => null);
const selectors = new Set([
  'client_id',
  'client_instance_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
]);
const matchers = list('list of selector=pattern', (entries) => {
  const wrong = entries.find((entry) => !selectors.has(entry.slice(0, entry.indexOf('='))));
  return wrong === undefined ? null : `Illegal client matching pattern: ${wrong}`;
});

/** Sorted by name. */
export const clientMetricsConfigs: readonly ConfigDef[] = [
  {
    name: 'interval.ms',
    kind: int(100, 3_600_000),
    fallback: '300000',
    about: 'How often clients send the metrics of this subscription.',
    idle: noTelemetry,
  },
  {
    name: 'match',
    kind: matchers,
    fallback: '',
    about: 'The clients that the subscription applies to; empty for all.',
    idle: noTelemetry,
  },
  {
    name: 'metrics',
    kind: anyList,
    fallback: '',
    about: 'Name prefixes of the requested metrics; * for all.',
    idle: noTelemetry,
  },
];

const groups = byName(groupConfigs);
const clientMetrics = byName(clientMetricsConfigs);

export const groupConfig = (name: string): ConfigDef | undefined => groups.get(name);
export const clientMetricsConfig = (name: string): ConfigDef | undefined => clientMetrics.get(name);

export function groupConfigProblem(
  values: ReadonlyMap<string, string>,
  settings: NodeSettings,
): string | null {
  const bounded = new Map(groups);
  const bound = (name: string, least: number, most: number): void => {
    bounded.set(name, { ...groups.get(name)!, kind: int(least, most) });
  };
  bound(
    'consumer.session.timeout.ms',
    settings.groupConsumerMinSessionTimeoutMs,
    settings.groupConsumerMaxSessionTimeoutMs,
  );
  bound(
    'consumer.heartbeat.interval.ms',
    settings.groupConsumerMinHeartbeatIntervalMs,
    settings.groupConsumerMaxHeartbeatIntervalMs,
  );
  const share = shareSettingsOf(settings);
  for (const [name, field] of Object.entries(boundedShareConfigs))
    bound(name, share[`groupShareMin${field}`], share[`groupShareMax${field}`]);
  return (
    problemIn(bounded, values, 'Unknown group config name: ') ?? heartbeatProblem(values, share)
  );
}

/** Each has a default, a minimum and a maximum among the broker's settings. */
export const boundedShareConfigs = {
  'share.delivery.count.limit': 'DeliveryCountLimit',
  'share.heartbeat.interval.ms': 'HeartbeatIntervalMs',
  'share.partition.max.record.locks': 'PartitionMaxRecordLocks',
  'share.record.lock.duration.ms': 'RecordLockDurationMs',
  'share.session.timeout.ms': 'SessionTimeoutMs',
} as const;

function heartbeatProblem(
  values: ReadonlyMap<string, string>,
  share: ShareSettings,
): string | null {
  const [session, heartbeat] = ['share.session.timeout.ms', 'share.heartbeat.interval.ms'];
  if (!values.has(session) && !values.has(heartbeat)) return null;
  const timeoutMs = Number(values.get(session) ?? share.groupShareSessionTimeoutMs);
  const intervalMs = Number(values.get(heartbeat) ?? share.groupShareHeartbeatIntervalMs);
  return timeoutMs > intervalMs ? null : `${session} must be greater than ${heartbeat}`;
}

export const clientMetricsProblem = (values: ReadonlyMap<string, string>): string | null =>
  problemIn(clientMetrics, values, 'Unknown client metrics configuration: ');

function problemIn(
  known: ReadonlyMap<string, ConfigDef>,
  values: ReadonlyMap<string, string>,
  unknown: string,
): string | null {
  for (const [name, value] of values) {
    const def = known.get(name);
    const wrong = def === undefined ? unknown + name : valueProblem(def, value);
    if (wrong !== null) return wrong;
  }
  return null;
}
