/**
 * Reads what a scenario's configuration promises into the table of guarantees. Where activities
 * change it, that counts which promises least: at any moment it may be the one in force.
 */
import { topicConfig } from '../../kafka/metadata/topic-configs.ts';
import type { Consequences } from '../activities/activity.ts';
import { type Activity, activityKindOf } from '../activities/registry.ts';
import { groupsOf } from './group.ts';
import type { Guarantees, ProducerGuarantees, TopicGuarantees } from './guarantees.ts';
import { coordinatorTopics } from './relations/coordinator-topics.ts';
import type { ClusterScenario, WorkloadPlan } from './scenario.ts';
import { nodeSettings } from './settings.ts';
import { isolationOf, producerWorkload } from './workload.ts';

type Promising = Pick<ClusterScenario, 'topics' | 'cluster' | 'breaks'>;
type Topic = Pick<ClusterScenario['topics'][number], 'name' | 'replicationFactor' | 'configs'>;

export function guaranteesOf(
  scenario: Promising,
  { workload, faults, activities = [] }: Pick<WorkloadPlan, 'workload' | 'faults' | 'activities'>,
): Guarantees {
  const consequences = activities.map(consequencesOf);
  const topics = new Map<string, Topic[]>();
  const add = (topic: Topic): void => {
    topics.set(topic.name, [...(topics.get(topic.name) ?? []), topic]);
  };
  for (const topic of scenario.topics) add(topic);
  for (const { creates } of consequences)
    if (creates !== undefined) add({ ...creates, name: creates.topic });
  const promisedTo = (own: WorkloadPlan['workload']): ProducerGuarantees => ({
    idempotent: own.idempotent && isRemembered(own, scenario, faults),
    acks: own.acks,
    // Other clients apply the limit to each connection, so a retry can be overtaken.
    ...(own.maxInFlight === 1 && own.client === undefined && { oneInFlight: true }),
  });
  for (const topic of coordinatorTopics(scenario.cluster, workload)) add(topic);
  const guaranteed = new Map(
    [...topics].map(([name, made]) => [name, topicOf(made, consequences, scenario, faults)]),
  );
  const stays = (topic: string): boolean => {
    const { keepsAll = true, isEmptied = false } = guaranteed.get(topic) ?? {};
    return keepsAll && !isEmptied && !consequences.some(({ deletes }) => deletes === topic);
  };
  return {
    topics: guaranteed,
    initial: scenario.topics,
    ...promisedTo(workload),
    producers: new Map(
      workload.each?.map((_, at) => [at + 1, promisedTo(producerWorkload(workload, at + 1))]),
    ),
    groups: promisedGroups(scenario, workload, { consequences, faults, stays }),
    faulty: faults.length > 0,
    readsCommitted: isolationOf(workload) === 'read_committed',
    epochPerTransaction: speakSecondProtocol(scenario, workload, consequences),
    transactionalIdsExpire:
      faults.some(jumpsFar) || !isLong(shortest('transactionalIdExpirationMs', scenario, faults)),
    asked: scenario.breaks ?? null,
  };
}

function speakSecondProtocol(
  { cluster }: Promising,
  { client, each = [], transactions, versionsBack }: WorkloadPlan['workload'],
  consequences: readonly Consequences[],
): boolean {
  const levels = [nodeSettings(cluster.settings), ...consequences].map(
    (one) => one.transactionVersion ?? 2,
  );
  const protocols = [transactions, ...each.map((one) => one.transactions)].map((one) =>
    one ? one.protocol : 2,
  );
  return client === undefined && versionsBack === 0 && Math.min(...levels, ...protocols) === 2;
}

interface Happening {
  readonly consequences: readonly Consequences[];
  readonly faults: WorkloadPlan['faults'];
  /** Whether all that is written into a topic stays there. */
  readonly stays: (topic: string) => boolean;
}

function promisedGroups(
  scenario: Promising,
  workload: WorkloadPlan['workload'],
  { consequences, faults, stays }: Happening,
): Guarantees['groups'] {
  const offsetsRetentionMinutes = shortest('offsetsRetentionMinutes', scenario, faults);
  const moved = new Set(consequences.map(({ movesOffsetsOf }) => movesOffsetsOf));
  const offsetsExpire = faults.some(jumpsFar) || !isLong(offsetsRetentionMinutes * minuteMs);
  return new Map(
    groupsOf(workload).map(({ name, commits, autoOffsetReset: reset, results }) => {
      const offsetsMove = moved.has(name);
      const resultsGo = results !== undefined && !stays(results);
      return [name, { commits, reset, offsetsMove, offsetsExpire, resultsGo }];
    }),
  );
}

export function consequencesOf(activity: Activity): Consequences {
  return activityKindOf(activity).consequences?.(activity) ?? {};
}

/**
 * Whether brokers know a producer for as long as it repeats a batch. They count from the time of
 * its last record, by their own clocks.
 */
function isRemembered(
  { backdatedMs = 0, deliveryTimeoutMs }: WorkloadPlan['workload'],
  scenario: Promising,
  faults: WorkloadPlan['faults'],
): boolean {
  const clocksDiffer = faults.some(({ kind }) => kind === 'clock-jump');
  const neededMs = clocksDiffer ? dayMs : backdatedMs + deliveryTimeoutMs + lateMs;
  return shortest('producerIdExpirationMs', scenario, faults) >= neededMs;
}

/** How long the broker remembers that forgets first, also after a restart with other settings. */
function shortest(
  name: 'offsetsRetentionMinutes' | 'producerIdExpirationMs' | 'transactionalIdExpirationMs',
  { cluster }: Promising,
  faults: WorkloadPlan['faults'],
): number {
  const later = faults.flatMap((fault) =>
    fault.kind === 'reconfigure' ? (fault.settings![name] ?? []) : [],
  );
  return Math.min(nodeSettings(cluster.settings)[name], ...later);
}

/** `made`: the topics that have this name, one after the other. */
function topicOf(
  made: readonly Topic[],
  consequences: readonly Consequences[],
  { cluster }: Promising,
  faults: WorkloadPlan['faults'],
): TopicGuarantees {
  const { name } = made[0]!;
  const defaults = nodeSettings(cluster.settings).topicDefaults;
  /** All values that a setting of the topic may have at some time. */
  const values = (config: string, otherwise: number | boolean | string): string[] => {
    const brokers = topicConfig(config)!.broker;
    const changes = consequences.flatMap(({ configures }) => {
      if (configures === undefined) return [];
      const { topic, configs } = configures;
      const changed = topic === null ? configs[brokers ?? ''] : configs[config];
      return (topic === null || topic === name) && changed !== undefined ? [changed] : [];
    });
    const own = made.map(({ configs }) => configs[config] ?? null);
    return [...own, ...changes].map((value) => value ?? String(otherwise));
  };
  const numbers = (config: string, otherwise: number): number[] =>
    values(config, otherwise).map(Number);
  const minInsync = numbers('min.insync.replicas', defaults.minInsyncReplicas);
  const fewer = consequences.flatMap(({ shrinks }) =>
    shrinks?.topic === name ? [shrinks.replicas] : [],
  );
  const factors = [...made.map(({ replicationFactor }) => replicationFactor), ...fewer];
  return {
    topic: name,
    copies: Math.min(...minInsync, ...factors, cluster.brokers),
    spares: Math.max(0, Math.min(...factors, cluster.brokers) - Math.max(...minInsync)),
    flushed: numbers('flush.messages', defaults.flushMessages).every((messages) => messages === 1),
    keepsAll:
      !faults.some(jumpsFar) &&
      numbers('retention.bytes', defaults.retentionBytes).every((bytes) => bytes < 0) &&
      numbers('retention.ms', defaults.retentionMs).every(isLong),
    isCompacted: values('cleanup.policy', defaults.cleanupPolicy).some((policy) =>
      policy.includes('compact'),
    ),
    isEmptied: consequences.some(({ empties }) => empties === name),
    cleanElections: values(
      'unclean.leader.election.enable',
      defaults.uncleanLeaderElectionEnable,
    ).every((value) => value !== 'true'),
  };
}

const minuteMs = 60_000;
const dayMs = 86_400_000;
/** For a request that is held up on its way, and for clocks that drift. */
const lateMs = 10 * minuteMs;

/** A retention beyond whatever clocks can be off by; −1 is for ever. */
const isLong = (retentionMs: number): boolean => retentionMs < 0 || retentionMs >= 7 * dayMs;

const jumpsFar = (fault: WorkloadPlan['faults'][number]): boolean =>
  fault.kind === 'clock-jump' && Math.abs(fault.offsetMs!) >= dayMs;
