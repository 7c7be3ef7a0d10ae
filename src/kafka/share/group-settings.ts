/** The settings of one share group: its own configs, or else the broker's (KIP-1240). */

import type { WallMs } from '../../base/ids.ts';
import { configResource } from '../metadata/config-def.ts';
import { boundedShareConfigs } from '../metadata/group-configs.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { earliestTimestamp, latestTimestamp } from '../replication/contract.ts';
import type { ShareSettings } from './settings.ts';

export interface ShareGroupSettings {
  readonly deliveryLimit: number;
  readonly lockDurationMs: number;
  readonly maxLocks: number;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly readCommitted: boolean;
  readonly mayRenew: boolean;
  readonly offsetReset: string;
}

export function shareGroupSettings(
  image: MetadataImage,
  node: ShareSettings,
  groupId: string,
): ShareGroupSettings {
  const configs = image.overridesOf(configResource.group, groupId);
  const text = (name: string): string | undefined => configs.get(name)?.trim();
  // The broker's bounds may have changed since the config was set.
  const bounded = (name: keyof typeof boundedShareConfigs): number => {
    const field = boundedShareConfigs[name];
    if (!configs.has(name)) return node[`groupShare${field}`];
    const raised = Math.max(Number(text(name)), node[`groupShareMin${field}`]);
    return Math.min(raised, node[`groupShareMax${field}`]);
  };
  return {
    deliveryLimit: bounded('share.delivery.count.limit'),
    lockDurationMs: bounded('share.record.lock.duration.ms'),
    maxLocks: bounded('share.partition.max.record.locks'),
    sessionTimeoutMs: bounded('share.session.timeout.ms'),
    heartbeatIntervalMs: bounded('share.heartbeat.interval.ms'),
    readCommitted: text('share.isolation.level') === 'read_committed',
    mayRenew: text('share.renew.acknowledge.enable')?.toLowerCase() !== 'false',
    offsetReset: text('share.auto.offset.reset') ?? 'latest',
  };
}

const unitMs: Readonly<Record<string, number>> = {
  D: 86_400_000,
  H: 3_600_000,
  M: 60_000,
  S: 1000,
};

/** The ListOffsets timestamp at which a new share-partition starts. */
export function resetTimestamp(offsetReset: string, nowMs: WallMs): number {
  if (offsetReset === 'latest') return latestTimestamp;
  if (offsetReset === 'earliest') return earliestTimestamp;
  let ageMs = 0;
  for (const [, count, unit] of offsetReset.matchAll(/([\d.]+)([DHMS])/g))
    ageMs += Number(count) * unitMs[unit!]!;
  return Math.max(0, Math.floor(nowMs - ageMs));
}
