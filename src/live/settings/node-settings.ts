/** Turns dotted broker settings into `NodeSettings`, and warns about those that change nothing. */

import { defaultNodeSettings, defaultTopicSettings } from '../../kafka/config.ts';
import { brokerConfig } from '../../kafka/metadata/broker-configs.ts';
import { valueProblem } from '../../kafka/metadata/config-def.ts';
import { brokerSettingWarning } from '../../kafka/metadata/config-warnings.ts';
import { isSecuritySetting } from '../../kafka/metadata/security-settings.ts';
import { isUnsupported } from '../../kafka/metadata/unsupported-settings.ts';
import {
  dottedSetting,
  expectedOf,
  isUnlimited,
  largestSetting,
} from '../../kafka-suite/config/dotted-settings.ts';
import { changeableSchema } from '../../kafka-suite/config/settings.ts';
import type { Layout } from '../layout.ts';
import type { GivenSettings } from './given.ts';

/** Takes all settings that are still unread. Throws a SettingError. */
export function readNodeSettings(given: GivenSettings): NonNullable<Layout['settings']> {
  const settings: Record<string, unknown> = {};
  const topicDefaults = { ...defaultTopicSettings };
  // Of several names for one field, the one with the smallest unit comes last and wins.
  const all = given.unread
    .filter(({ name }) => !isSecuritySetting(name))
    .map((each) => ({ ...each, setting: dottedSetting(each.name) }))
    .sort((a, b) => (b.setting?.unitMs ?? 1) - (a.setting?.unitMs ?? 1));
  for (const { name, value: text, setting } of all) {
    if (setting === undefined) {
      const config = brokerConfig(name);
      if (config !== undefined && valueProblem(config, text) !== null) {
        throw given.error(name, `expected ${expectedOf(config.kind)}`);
      }
      if (config !== undefined && isUnsupported(config, text)) {
        throw given.error(name, `it is not supported (${config.idle}): remove it`);
      }
      const warning = brokerSettingWarning(name, text);
      if (warning !== null) given.warn(name, warning);
      continue;
    }
    const { field, isTopicDefault, expected } = setting;
    const value = setting.read(text);
    if (value === null) throw given.error(name, `expected ${expected}`);
    if (isTopicDefault) Object.assign(topicDefaults, { [field]: value });
    else settings[field] = supported(given, name, field as Field, value);
  }
  return { ...settings, topicDefaults };
}

type Field = keyof typeof changeableSchema.shape;

/** Another value would admit a client or a request that the user wants to keep out. */
const limitsOfAccess = ['max.connections', 'socket.request.max.bytes'];

/** A time or a size that Kafka accepts and a node here does not is moved to the nearest bound. */
function supported(given: GivenSettings, name: string, field: Field, value: unknown): unknown {
  if (value === defaultNodeSettings[field]) return value;
  if (Number(value) < 0 && isUnlimited(name, Number(value))) return largestSetting;
  const whole = typeof value === 'number' ? Math.round(value) : value;
  const issue = changeableSchema.shape[field].safeParse(whole).error?.issues.at(-1);
  if (issue === undefined) return whole;
  if (issue.code !== 'too_small' && issue.code !== 'too_big') {
    throw given.error(name, issue.message);
  }
  const bound = Number(issue.code === 'too_small' ? issue.minimum : issue.maximum);
  if (limitsOfAccess.includes(name)) throw given.error(name, `expected at least ${bound}`);
  given.warn(name, `${name} is outside the range that Ordeal supports, so ${bound} is used`);
  return bound;
}
