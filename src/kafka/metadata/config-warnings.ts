/**
 * Warnings about tuning that is accepted and changes nothing. A warning never contains a value,
 * because the value of an unknown setting may be a secret.
 */

import { looksLikeSetting } from '../config-files/lines.ts';
import { brokerConfig } from './broker-configs.ts';
import { type ConfigDef, canonical, configResource } from './config-def.ts';
import { clientMetricsConfig, groupConfig } from './group-configs.ts';
import { isSecuritySetting } from './security-settings.ts';
import { topicConfig } from './topic-configs.ts';

/** Null if the setting has an effect or its default value. */
function noEffectWarning(config: ConfigDef | undefined, value: string): string | null {
  if (config === undefined || config.idle === null) return null;
  if (canonical(config, value) === (config.fallback ?? '')) return null;
  return `${config.name} has no effect: ${config.idle}`;
}

/** Null if the setting has an effect or its default value. */
export function brokerSettingWarning(name: string, value: string): string | null {
  if (isSecuritySetting(name)) return null;
  const config = brokerConfig(name);
  if (config !== undefined) return noEffectWarning(config, value);
  return `${looksLikeSetting(name) ? name : 'this'} is not a known broker setting and is ignored`;
}

/** For a setting that a client has altered. `resourceType` is one of `configResource`. */
export function storedSettingWarning(
  resourceType: number,
  name: string,
  value: string,
): string | null {
  if (resourceType === configResource.broker) return brokerSettingWarning(name, value);
  if (resourceType === configResource.topic) return noEffectWarning(topicConfig(name), value);
  return noEffectWarning(groupConfig(name) ?? clientMetricsConfig(name), value);
}
