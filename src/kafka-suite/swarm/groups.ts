/**
 * Choices consumer groups for a swarm: in a part of the seeds one to three groups of either
 * protocol, with time-outs short enough to run out within a trial, and brokers that coordinate
 * them.
 */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import { type GroupWorkload, groupSchema, protocols } from '../config/group.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import type { SettingsOverrides } from '../config/settings.ts';
import { isFastNetwork } from './swarm.ts';

/** One seed in so many has none. */
const oneInHasNone = 3;
const weekMs = 604_800_000;
const names = ['billing', 'shipping', 'stock'];

/** Beside the time-outs of the cluster itself, at which coordinators move. */
interface Generated {
  readonly groups: readonly GroupWorkload[];
  readonly settings: SettingsOverrides;
}

export function withGroups<S extends ClusterScenario>(scenario: S, random: RandomStream): S {
  const generated = generateGroups(scenario, random);
  if (generated === null) return scenario;
  const { cluster, workload } = scenario;
  const settings = { ...cluster.settings, ...generated.settings };
  const groups = [...generated.groups];
  return { ...scenario, cluster: { ...cluster, settings }, workload: { ...workload, groups } };
}

/** Null where the seed has none. */
export function generateGroups(scenario: ClusterScenario, random: RandomStream): Generated | null {
  if (random.int(oneInHasNone) === 0) return null;
  const isFast = isFastNetwork(scenario.network);
  const sessions = isFast ? [1_000, 2_000, 6_000, 10_000] : [6_000, 10_000];
  const sessionTimeoutMs = pickOne(sessions, random);
  const count = pickOne([1, 2, 2, 3], random);
  const first = random.int(protocols.length);
  const groups = names.slice(0, count).map((name, index) => {
    const protocol = protocols[(first + index) % protocols.length]!;
    return generateGroup({ name, protocol, sessionTimeoutMs }, scenario, random);
  });
  const settings = generateSettings(scenario, sessionTimeoutMs, random);
  const offsetsCommitTimeoutMs = isFast ? pickOne([500, 5_000], random) : 5_000;
  const groupConsumerAssignors = offering(groups, settings.groupConsumerAssignors ?? '');
  return {
    groups: groups.map((group) => withHardMoments(group, isFast, random)),
    settings: { ...settings, groupConsumerAssignors, offsetsCommitTimeoutMs },
  };
}

/** Slow listeners, and commits that overlap or time out. */
function withHardMoments(
  group: GroupWorkload,
  isFast: boolean,
  random: RandomStream,
): GroupWorkload {
  const listenerMs = Math.min(
    pickOne([0, 0, 100, 700, 2_500], random),
    Math.floor(group.maxPollIntervalMs / 4),
  );
  const overlapCommits = random.int(2) === 0;
  const commitTimeoutMs = isFast ? pickOne([500, 2_000, 10_000], random) : 10_000;
  return { ...group, listenerMs, overlapCommits, commitTimeoutMs };
}

/** Who wants an assignor that brokers do not have is in no group, and nothing comes of it. */
const offering = (groups: readonly GroupWorkload[], offered: string): string =>
  groups.every(({ remoteAssignor: wanted }) => wanted === undefined || offered.includes(wanted))
    ? offered
    : 'uniform,range';

/** Groups of one seed take turns in their protocol. */
function generateGroup(
  given: Pick<GroupWorkload, 'name' | 'protocol' | 'sessionTimeoutMs'>,
  { topics, workload }: ClusterScenario,
  random: RandomStream,
): GroupWorkload {
  const { sessionTimeoutMs } = given;
  // In older versions a static member that comes back does not hear that it leads (KIP-814), and
  // nobody notices new partitions.
  const mayBeStatic = workload.versionsBack === 0;
  const some = topics.map((topic) => topic.name).filter(() => random.int(2) === 0);
  const selection = pickOne(
    [{}, {}, some.length > 0 ? { topics: some } : {}, { pattern: '[a-z].*' }],
    random,
  );
  const remoteAssignor = pickOne([undefined, 'uniform', 'range'] as const, random);
  const heartbeatIntervalMs = Math.floor(sessionTimeoutMs / pickOne([3, 5, 10], random));
  return groupSchema.parse({
    ...given,
    members: pickOne([1, 2, 3, 3, 5], random),
    assignors: pickOne(
      [
        ['range'],
        ['roundrobin'],
        ['sticky'],
        // It has the most steps, and only a group of its own runs them.
        ['cooperative-sticky'],
        ['cooperative-sticky'],
        ['cooperative-sticky'],
        ['range', 'cooperative-sticky'],
      ],
      random,
    ),
    ...(remoteAssignor === undefined ? {} : { remoteAssignor }),
    static: mayBeStatic && random.int(3) > 0,
    ...selection,
    commits: pickOne(['after', 'after', 'auto', 'before'] as const, random),
    commitEveryMs: pickOne([200, 1_000, 5_000], random),
    processingMs: pickOne([0, 5, 50, 400], random),
    maxPollRecords: pickOne([1, 10, 500, 500], random),
    heartbeatIntervalMs,
    // A group waits as long for its members to join anew, who hear of that by a heartbeat.
    maxPollIntervalMs: Math.max(2 * heartbeatIntervalMs, pickOne([3_000, 8_000, 30_000], random)),
    autoOffsetReset: pickOne(['earliest', 'earliest', 'latest'] as const, random),
    closeTimeoutMs: pickOne([200, 1_000, 3_000, 10_000], random),
  });
}

function generateSettings(
  { cluster, topics }: ClusterScenario,
  sessionTimeoutMs: number,
  random: RandomStream,
): SettingsOverrides {
  const replicationFactor = Math.min(3, cluster.brokers);
  // As careful with what groups commit as the topic is with its records.
  const minInsync = Number(topics[0]!.configs['min.insync.replicas'] ?? 1);
  return {
    groupMinSessionTimeoutMs: Math.min(1_000, sessionTimeoutMs),
    groupInitialRebalanceDelayMs: pickOne([0, 200, 1_000, 3_000], random),
    groupConsumerSessionTimeoutMs: sessionTimeoutMs,
    groupConsumerHeartbeatIntervalMs: Math.floor(sessionTimeoutMs / pickOne([3, 5, 10], random)),
    groupConsumerAssignors: pickOne(['uniform,range', 'range,uniform', 'uniform', 'range'], random),
    groupConsumerMigrationPolicy: pickOne(
      ['bidirectional', 'bidirectional', 'upgrade', 'downgrade', 'disabled'] as const,
      random,
    ),
    offsetsTopicNumPartitions: 1 + random.int(8),
    offsetsTopicReplicationFactor: replicationFactor,
    offsetsTopicSegmentBytes: pickOne([1_048_576, 104_857_600], random),
    offsetsRetentionMinutes: pickOne([1, 10_080, 10_080], random),
    offsetsRetentionCheckIntervalMs: pickOne([1_000, 5_000, 600_000], random),
    offsetsLoadBufferSize: pickOne([1_000, 5_242_880], random),
    topicDefaults: {
      minInsyncReplicas: Math.min(replicationFactor, minInsync),
      segmentMs: pickOne([2_000, weekMs, weekMs], random),
    },
  };
}
