/** The settings that an audit models, by role and name. */

import { assignorNames } from '../../kafka/client/group/assign/assignors.ts';
import { brokerConfigs } from '../../kafka/metadata/broker-configs.ts';
import { topicConfig, topicConfigs } from '../../kafka/metadata/topic-configs.ts';
import { compressions } from '../../kafka/records/batch.ts';
import { dottedSetting, expectedOf } from '../../kafka-suite/config/dotted-settings.ts';
import type { Role } from '../files/entry.ts';

export type Value = string | number | boolean;

export interface Known {
  /** Valid values, in words. */
  readonly expected: string;
  /** Null if the text is invalid. The result never contains free text, so it is safe to print. */
  read(text: string): Value | null;
}

const integer = (least: number, most = 2_147_483_647): Known => ({
  expected: `a whole number from ${least} to ${most}`,
  read: (text) => (/^\+?\d+$/.test(text) && +text >= least && +text <= most ? +text : null),
});

const oneOf = (values: Readonly<Record<string, Value>>): Known => ({
  expected: `one of ${Object.keys(values).join(', ')}`,
  read: (text) => new Map(Object.entries(values)).get(text.toLowerCase()) ?? null,
});

const words = (...all: readonly string[]): Known =>
  oneOf(Object.fromEntries(all.map((word) => [word, word])));

const boolean = oneOf({ true: true, false: false });

/** librdkafka allows fractions of a millisecond. */
const linger: Known = {
  expected: 'a number of milliseconds',
  read: (text) => (/^\d{1,9}(\.\d+)?$/.test(text) ? Math.round(+text) : null),
};

/** Java's class names or librdkafka's short names. A custom assignor reads as `custom`. */
const assignors: Known = {
  expected: 'a list of assignors',
  read(text) {
    const plain = (name: string): string => name.toLowerCase().replace(/^.*\.|assignor$|-/g, '');
    const known = (name: string) => assignorNames.find((one) => plain(one) === plain(name.trim()));
    return text === '' || text.includes('${')
      ? null
      : [...new Set(text.split(',').map((n) => known(n) ?? 'custom'))].join();
  },
};

const clientSettings: Partial<Record<Role, Readonly<Record<string, Known>>>> = {
  producer: {
    acks: oneOf({ all: 'all', '-1': 'all', 0: 0, 1: 1 }),
    'enable.idempotence': boolean,
    'max.in.flight.requests.per.connection': integer(1),
    retries: integer(0),
    'linger.ms': linger,
    'compression.type': words(...compressions),
    'request.timeout.ms': integer(0),
    'delivery.timeout.ms': integer(0),
    'transactional.id': { expected: 'an id', read: (text) => text !== '' },
  },
  consumer: {
    'enable.auto.commit': boolean,
    'enable.auto.offset.store': boolean,
    'auto.commit.interval.ms': integer(0),
    'auto.offset.reset': {
      expected: 'earliest, latest, none or by_duration:<duration>',
      read(text) {
        if (/^(earliest|smallest|beginning)$/i.test(text)) return 'earliest';
        if (/^(latest|largest|end)$/i.test(text)) return 'latest';
        return /^(none|error|by_duration:.+)$/i.test(text) ? 'other' : null;
      },
    },
    'group.protocol': words('classic', 'consumer'),
    'group.instance.id': { expected: 'an id', read: (text) => text !== '' },
    'partition.assignment.strategy': assignors,
    'session.timeout.ms': integer(1),
    'heartbeat.interval.ms': integer(1),
    'max.poll.interval.ms': integer(1),
    'max.poll.records': integer(1),
  },
  topic: { 'replication.factor': integer(1, 9) },
  audit: { brokers: integer(1, 9), racks: integer(1, 9), client: words('java', 'librdkafka') },
};

/** librdkafka's names for settings that Java names differently. */
export const javaNames: ReadonlyMap<string, string> = new Map([
  ['request.required.acks', 'acks'],
  ['max.in.flight', 'max.in.flight.requests.per.connection'],
  ['message.send.max.retries', 'retries'],
  ['queue.buffering.max.ms', 'linger.ms'],
  ['compression.codec', 'compression.type'],
  ['message.timeout.ms', 'delivery.timeout.ms'],
  ['auto.commit.enable', 'enable.auto.commit'],
]);

const onlyLibrdkafka = [
  /^(metadata\.broker\.list|fetch\.wait\.max\.ms|batch\.num\.messages|queue\.buffering\..+)$/,
  /^enable\.(auto\.offset\.store|partition\.eof)$/,
  /^queued\.(min\.messages|max\.messages\.kbytes)$/,
  /^socket\.(timeout\.ms|keepalive\.enable)$/,
  /^sasl\.(username|password|mechanisms)$/,
  /^ssl\.(ca|certificate|key)\.location$/,
];

/** Whether the name shows that the client is librdkafka, which has other defaults than Java. */
export const isOfLibrdkafka = (name: string): boolean =>
  javaNames.has(name) || onlyLibrdkafka.some((pattern) => pattern.test(name));

/** Broker settings that clients have too, with another meaning. */
export const sharedNames: ReadonlySet<string> = new Set([
  'compression.gzip.level',
  'compression.type',
  'compression.zstd.level',
  'connections.max.idle.ms',
  'fetch.max.bytes',
  'message.max.bytes',
  'request.timeout.ms',
]);

/** Undefined if the audit does not model that setting in that role. */
export function knownSetting(role: Role, name: string): Known | undefined {
  const own = clientSettings[role] ?? {};
  if (Object.hasOwn(own, name)) return own[name];
  if (role === 'broker') return brokerSetting(name);
  const config = role === 'topic' ? topicConfig(name) : undefined;
  if (config?.setting == null) return undefined;
  return {
    expected: expectedOf(config.kind),
    read(text) {
      const result = config.kind.read(text);
      return 'text' in result ? result.text : null;
    },
  };
}

/** Values stay in the unit of their name, such as hours. */
function brokerSetting(name: string): Known | undefined {
  const setting = dottedSetting(name);
  if (setting === undefined || setting.unitMs === 1) return setting;
  return { ...setting, read: (text) => (setting.read(text) === null ? null : Number(text)) };
}

/** The names of all modelled settings of Kafka and its clients. */
export const modelledNames: readonly string[] = [
  ...brokerConfigs.map(({ name }) => name).filter((name) => knownSetting('broker', name)),
  ...topicConfigs.map(({ name }) => name).filter((name) => knownSetting('topic', name)),
  ...(['producer', 'consumer', 'topic'] as const).flatMap((role) =>
    Object.keys(clientSettings[role]!),
  ),
  ...javaNames.keys(),
];
