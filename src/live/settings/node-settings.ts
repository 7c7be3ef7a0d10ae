/** Turns dotted broker settings into `NodeSettings`, and warns about those that change nothing. */
import { defaultNodeSettings, defaultTopicSettings } from '../../kafka/config.ts';
import { brokerConfig } from '../../kafka/metadata/broker-configs.ts';
import { brokerSettingWarning, isSecuritySetting } from '../../kafka/metadata/config-warnings.ts';
import { settingsOf, topicValues } from '../../kafka/metadata/topic-settings.ts';
import { changeableSchema } from '../../kafka-suite/config/settings.ts';
import type { Layout } from '../layout.ts';
import type { GivenSettings } from './given.ts';

const [minute, hour] = [60_000n, 3_600_000n];

/** Each stands in for a setting in milliseconds. The first that is given wins. */
const standIns: readonly (readonly [name: string, of: string, unitMs: bigint])[] = [
  ['log.retention.minutes', 'log.retention.ms', minute],
  ['log.retention.hours', 'log.retention.ms', hour],
  ['log.roll.hours', 'log.roll.ms', hour],
  ['log.roll.jitter.hours', 'log.roll.jitter.ms', hour],
  ['log.flush.scheduler.interval.ms', 'log.flush.interval.ms', 1n],
];

const unlimitedIfNegative = ['queued.max.request.bytes', 'connections.max.idle.ms'];

/** Takes all settings that are still unread. Throws a SettingError. */
export function readNodeSettings(given: GivenSettings): NonNullable<Layout['settings']> {
  const settings: Record<string, unknown> = {};
  const texts = new Map<string, string>();
  for (const { name, value } of given.unread) {
    if (isSecuritySetting(name)) continue;
    const config = brokerConfig(name);
    const read = config?.kind.read(value);
    if (read !== undefined && 'problem' in read) throw given.error(name, read.problem);
    if (read !== undefined) texts.set(name, read.text);
    const field = name.replace(/\.(\w)/g, (_, letter: string) => letter.toUpperCase());
    if (read !== undefined && Object.hasOwn(changeableSchema.shape, field)) {
      settings[field] = typedValue(given, name, field as Field, read.text);
    } else if (!standIns.some(([standIn]) => standIn === name)) {
      const warning = brokerSettingWarning(name, value);
      if (warning !== null) given.warn(name, warning);
    }
  }
  for (const [name, of, unitMs] of standIns) {
    const text = texts.get(name);
    if (text === undefined || texts.has(of)) continue;
    const ms = String(BigInt(text) < 0n ? -1n : BigInt(text) * unitMs);
    const read = brokerConfig(of)!.kind.read(ms);
    if ('problem' in read) throw given.error(name, read.problem);
    texts.set(of, ms);
  }
  return { ...settings, topicDefaults: settingsOf(topicValues(texts), defaultTopicSettings) };
}

type Field = keyof typeof changeableSchema.shape;

/** A number that Kafka accepts and a node here does not is moved to the nearest bound. */
function typedValue(given: GivenSettings, name: string, field: Field, text: string): unknown {
  const standard = defaultNodeSettings[field];
  if (typeof standard === 'boolean') return text === 'true';
  const isUnlimited = unlimitedIfNegative.includes(name) && Number(text) < 0;
  if (isUnlimited) return 2 ** 31 - 1;
  if (typeof standard === 'number' && Number(text) === standard) return standard;
  const whole = Math.min(Math.round(Number(text)), Number.MAX_SAFE_INTEGER);
  const value = typeof standard === 'number' ? Math.max(whole, Number.MIN_SAFE_INTEGER) : text;
  const [issue] = changeableSchema.shape[field].safeParse(value).error?.issues ?? [];
  if (issue === undefined) return value;
  if (issue.code !== 'too_small' && issue.code !== 'too_big') {
    throw given.error(name, issue.message);
  }
  const bound = Number(issue.code === 'too_small' ? issue.minimum : issue.maximum);
  given.warn(name, `${name} is outside the range that Ordeal supports, so ${bound} is used`);
  return bound;
}
