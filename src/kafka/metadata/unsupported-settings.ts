/**
 * Of the settings without effect, those that are not tuning. In Kafka they decide who may connect,
 * what is permitted, who is in the cluster, or which data is kept and where. They are refused,
 * because a cluster that ignored them would give another result.
 */

import { type ConfigDef, canonical } from './config-def.ts';

const exceptAtDefault: ReadonlySet<string> = new Set([
  'alter.config.policy.class.name',
  'client.quota.callback.class',
  'controlled.shutdown.enable',
  'controller.quorum.auto.join.enable',
  'cordoned.log.dirs',
  'create.topic.policy.class.name',
  'delete.topic.enable',
  'log.cleaner.enable',
  'max.connection.creation.rate',
  'max.connections',
  'max.connections.per.ip',
  'max.connections.per.ip.overrides',
  'producer.id.expiration.ms',
  'remote.log.storage.system.enable',
  'transaction.partition.verification.enable',
  'transaction.two.phase.commit.enable',
]);

/** False for a setting that has its effect or its default value, and for tuning. */
export function isUnsupported(config: ConfigDef, value: string): boolean {
  const text = canonical(config, value);
  if (config.idle === null || text === (config.fallback ?? '')) return false;
  // Without a cleaner thread, Kafka compacts nothing.
  if (config.name === 'log.cleaner.threads') return text === '0';
  if (config.name === 'group.coordinator.rebalance.protocols') return !/\bconsumer\b/i.test(text);
  return exceptAtDefault.has(config.name);
}
