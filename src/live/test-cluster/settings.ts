/**
 * Settings that suit a test: nothing is waited for that only a large cluster needs, and a broker
 * that is gone is noticed within two seconds instead of nine.
 */
import {
  type defaultNodeSettings,
  defaultTopicSettings,
  type NodeSettings,
} from '../../kafka/config.ts';
import type { SettingsOverrides } from '../../kafka-suite/config/settings.ts';

export function testSettings(
  brokers: number,
  configured: Partial<NodeSettings>,
  given: SettingsOverrides,
): Partial<NodeSettings> {
  const { topicDefaults, ...settings } = given;
  return {
    controllerQuorumElectionTimeoutMs: 100,
    controllerQuorumElectionBackoffMaxMs: 100,
    controllerQuorumAppendLingerMs: 0,
    brokerHeartbeatIntervalMs: 200,
    brokerSessionTimeoutMs: 2_000,
    replicaFetchBackoffMs: 100,
    controlledShutdownTimeoutMs: 2_000,
    groupInitialRebalanceDelayMs: 0,
    offsetsTopicNumPartitions: 3,
    transactionStateLogNumPartitions: 3,
    defaultReplicationFactor: Math.min(3, brokers),
    ...configured,
    ...(Object.fromEntries(
      Object.entries(settings).filter(([, value]) => value !== undefined),
    ) as Partial<typeof defaultNodeSettings>),
    topicDefaults: {
      ...defaultTopicSettings,
      ...configured.topicDefaults,
      ...(topicDefaults as object),
    },
  };
}
