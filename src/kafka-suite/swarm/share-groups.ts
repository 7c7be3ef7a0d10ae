/** Generates share groups whose locks, sessions and limits run out within a trial. */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import { nodeSettings } from '../config/settings.ts';
import { type ShareGroupWorkload, shareGroupSchema } from '../config/share-group.ts';
import { isFastNetwork } from './swarm.ts';

/** One in four swarms with consumer groups, and so with an offsets topic, gets a share group. */
export function withShareGroup<S extends ClusterScenario>(swarm: S, random: RandomStream): S {
  if (swarm.workload.groups === undefined || random.int(4) > 0) return swarm;
  const shareGroups = [shareGroupSchema.parse({ name: 'jobs', random: true })];
  return { ...swarm, workload: { ...swarm.workload, shareGroups } };
}

/** Replaces each share group that has `random`. */
export function withRandomShareGroups<S extends ClusterScenario>(
  scenario: S,
  random: RandomStream,
): S {
  const { cluster, workload, network } = scenario;
  if (!workload.shareGroups?.some((group) => group.random)) return scenario;
  const oneOf = <const T>(...all: T[]): T => pickOne(all, random);
  const isFast = isFastNetwork(network);
  const lockMs = (): number => (isFast ? oneOf(1_000, 2_000, 4_000) : 6_000);
  const settings = {
    groupShareMinRecordLockDurationMs: 1_000,
    groupShareRecordLockDurationMs: lockMs(),
    groupShareDeliveryCountLimit: oneOf(2, 3, 5),
    groupSharePartitionMaxRecordLocks: oneOf(100, 100, 2_000),
    groupShareSessionTimeoutMs: isFast ? oneOf(2_000, 4_000) : 8_000,
    groupShareHeartbeatIntervalMs: oneOf(300, 600),
    shareCoordinatorStateTopicNumPartitions: oneOf(1, 2, 3),
    shareCoordinatorSnapshotUpdateRecordsPerSnapshot: oneOf(2, 10, 50, 500),
    shareCoordinatorStateTopicPruneIntervalMs: oneOf(1_000, 3_000, 300_000),
    shareCoordinatorLoadBufferSize: oneOf(1_000, 5_242_880),
    ...cluster.settings,
  };
  const leastLockMs = nodeSettings(settings).groupShareMinRecordLockDurationMs;
  const generate = (group: ShareGroupWorkload): ShareGroupWorkload => ({
    ...group,
    random: false,
    members: oneOf(1, 2, 3, 3, 4),
    isolation: oneOf('read_committed', 'read_committed', 'read_uncommitted'),
    autoOffsetReset: oneOf('earliest', 'earliest', 'latest'),
    ...oneOf({}, { lockDurationMs: Math.max(leastLockMs, lockMs()) }),
    ...oneOf({}, { deliveryCountLimit: oneOf(2, 3, 4) }),
    ...oneOf({}, { maxRecordLocks: 100 }),
    acquireMode: oneOf('batch_optimized', 'record_limit'),
    maxPollRecords: isFast ? oneOf(2, 10, 500) : 500,
    releasePerMille: oneOf(20, 100, 300),
    rejectPerMille: oneOf(20, 100),
    slowPerMille: oneOf(20, 100, 300),
    disruptEveryMs: oneOf(1_000, 3_000, 10_000),
  });
  const shareGroups = workload.shareGroups.map((one) => (one.random ? generate(one) : one));
  return { ...scenario, cluster: { ...cluster, settings }, workload: { ...workload, shareGroups } };
}
