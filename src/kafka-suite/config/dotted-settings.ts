/** Broker settings by the names and values of `server.properties`. */
import * as z from 'zod';
import { defaultNodeSettings, defaultTopicSettings } from '../../kafka/config.ts';
import { brokerConfig } from '../../kafka/metadata/broker-configs.ts';
import { type ConfigKind, configType } from '../../kafka/metadata/config-def.ts';
import { topicConfigs } from '../../kafka/metadata/topic-configs.ts';
import { settingsOf } from '../../kafka/metadata/topic-settings.ts';
import { type SettingsOverrides, settingsSchema } from './settings.ts';

type Value = string | number | boolean;

export interface DottedSetting {
  /** The field of `cluster.settings`, or of its `topicDefaults`. */
  readonly field: string;
  readonly isTopicDefault: boolean;
  /** Of several names for one field, Kafka uses the one with the smallest unit. */
  readonly unitMs: number;
  /** The values that Kafka accepts, in words. */
  readonly expected: string;
  /** The field's value; null if Kafka rejects the text. */
  read(text: string): Value | null;
}

const hourMs = 3_600_000;
const largerUnits = new Map<string, readonly [name: string, unitMs: number]>([
  ['log.retention.hours', ['log.retention.ms', hourMs]],
  ['log.retention.minutes', ['log.retention.ms', 60_000]],
  ['log.roll.hours', ['log.roll.ms', hourMs]],
  ['log.roll.jitter.hours', ['log.roll.jitter.ms', hourMs]],
]);

const wholeTypes: readonly number[] = [configType.short, configType.int, configType.long];

export function expectedOf({ type, values }: ConfigKind): string {
  if (!wholeTypes.includes(type)) return values;
  return values === 'any' ? 'a whole number' : `a whole number, ${values}`;
}

/** Undefined if the simulated broker has no such setting. */
export function dottedSetting(given: string): DottedSetting | undefined {
  const [name, unitMs] = largerUnits.get(given) ?? [given, 1];
  const ofTopics = topicConfigs.find(({ broker }) => broker === name);
  const field = ofTopics?.setting ?? name.replace(/\.(.)/g, (_, next) => next.toUpperCase());
  const kind = (ofTopics ?? brokerConfig(name))?.kind;
  const defaults = ofTopics === undefined ? defaultNodeSettings : defaultTopicSettings;
  if (kind === undefined || !Object.hasOwn(defaults, field)) return undefined;
  const typed = (text: string): Value => {
    if (ofTopics?.setting)
      return settingsOf(new Map([[ofTopics.name, text]]), defaultTopicSettings)[ofTopics.setting];
    const type = typeof Reflect.get(defaults, field);
    return type === 'number' ? Number(text) : type === 'boolean' ? text === 'true' : text;
  };
  const read = (text: string): Value | null => {
    const result = kind.read(text);
    if (!('text' in result)) return null;
    const value = typed(result.text);
    const scales = unitMs > 1 && typeof value === 'number' && value > 0;
    return scales ? Math.min(value * unitMs, Number.MAX_SAFE_INTEGER) : value;
  };
  return {
    field,
    isTopicDefault: ofTopics !== undefined,
    unitMs,
    expected: expectedOf(kind),
    read,
  };
}

export const largestSetting = 2_147_483_647;

/** Whether the value means no limit in practice, so that `largestSetting` can stand for it. */
export const isUnlimited = (name: string, value: number): boolean =>
  value > largestSetting ||
  (value < 0 && ['queued.max.request.bytes', 'connections.max.idle.ms'].includes(name));

/** Why the simulation does not support a value that Kafka accepts; null if it does. */
export function unsupportedValue(setting: DottedSetting, value: Value): string | null {
  const own = { [setting.field]: value };
  const parsed = settingsSchema.safeParse(setting.isTopicDefault ? { topicDefaults: own } : own);
  return parsed.error?.issues[0]?.message ?? null;
}

function withoutDottedNames(given: unknown, context: z.core.$RefinementCtx): unknown {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) return given;
  const { topicDefaults, ...settings } = given as Record<string, unknown>;
  const dotted = Object.keys(settings)
    .flatMap((name) => {
      const setting = name.includes('.') ? dottedSetting(name) : undefined;
      return setting === undefined ? [] : [{ name, setting }];
    })
    .sort((a, b) => b.setting.unitMs - a.setting.unitMs);
  if (dotted.length === 0) return given;
  const ofTopics: Record<string, unknown> = { ...(topicDefaults as object) };
  for (const { name, setting } of dotted) {
    const { field, isTopicDefault, expected } = setting;
    const input = settings[name];
    delete settings[name];
    if (input === undefined) continue;
    const value = setting.read(String(input));
    const isTwice = field in Object(isTopicDefault ? topicDefaults : given);
    const invalid = value === null ? `expected ${expected}` : unsupportedValue(setting, value);
    const message = isTwice ? `${field} is the same setting: remove one of them` : invalid;
    if (message !== null) context.issues.push({ code: 'custom', path: [name], message, input });
    (isTopicDefault ? ofTopics : settings)[field] = value;
  }
  return Object.keys(ofTopics).length > 0 ? { ...settings, topicDefaults: ofTopics } : settings;
}

export type SettingsInput = z.input<typeof settingsSchema> & {
  readonly [name: `${string}.${string}`]: Value | undefined;
};

/** `settingsSchema`, which also accepts names such as `min.insync.replicas`. */
export const settingsInputSchema = z.preprocess(
  withoutDottedNames,
  settingsSchema,
) as unknown as z.ZodType<SettingsOverrides, SettingsInput>;
