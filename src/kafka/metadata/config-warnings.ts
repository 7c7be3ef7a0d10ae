/**
 * Warnings about settings that are accepted and change nothing. A warning never contains a value,
 * because the value of an unknown setting may be a secret.
 */
import { looksLikeSetting } from '../config-files/lines.ts';
import { brokerConfig } from './broker-configs.ts';
import { type ConfigDef, canonical } from './config-def.ts';

const securityPrefixes = ['ssl.', 'sasl.', 'listener.name.', 'quota.window.', 'ordeal.'];
const securityNames: ReadonlySet<string> = new Set([
  'authorizer.class.name',
  'super.users',
  'allow.everyone.if.no.acl.found',
  'connections.max.reauth.ms',
  'principal.builder.class',
]);

/** Whether the security layer reads this setting. Never print, store or return its value. */
export const isSecuritySetting = (name: string): boolean =>
  securityNames.has(name) || securityPrefixes.some((prefix) => name.startsWith(prefix));

/** Null if the setting has an effect or its default value. */
export function noEffectWarning(config: ConfigDef | undefined, value: string): string | null {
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
