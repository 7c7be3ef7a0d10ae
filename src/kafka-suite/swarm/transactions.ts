/**
 * Choices transactions for a swarm: in a part of the seeds some producers write in transactions, of
 * either protocol, with time-outs short enough to run out within a trial; and where there are
 * consumer groups, the application of one writes results and commits with them.
 */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import { type GroupWorkload, groupsOf } from '../config/group.ts';
import { type ClusterScenario, topicSchema } from '../config/scenario.ts';
import {
  hasTransactions,
  mostBackWithResults,
  mostBackWithTransactions,
  type Workload,
} from '../config/workload.ts';
import { isFastNetwork } from './swarm.ts';

/** One seed in so many has none; of those without groups one in two. */
const oneInHasNone = 3;
const results = 'results';
const unclean = 'unclean.leader.election.enable';
/**
 * From far away one transaction takes seconds: a member that had to poll sooner would leave its
 * group after each, and the group would never come to rest.
 */
const farPollMs = 15_000;

type Own = NonNullable<Workload['each']>[number];

export function withTransactions<S extends ClusterScenario>(scenario: S, random: RandomStream): S {
  const groups = groupsOf(scenario.workload);
  if (random.int(groups.length > 0 ? oneInHasNone : 2) === 0) return scenario;
  const { cluster, network, workload } = scenario;
  // An unclean leader may lack the end of a transaction, and nobody writes that again.
  if (scenario.topics.some(({ configs }) => configs[unclean] === 'true')) return scenario;
  const timeoutsMs = isFastNetwork(network) ? [1_000, 3_000, 10_000] : [10_000];
  // Generated one by one, hardly a seed would have all as Kafka 4 has it, which promises most.
  const isNewest = random.int(2) === 0;
  const hasPipeline = groups.length > 0 && random.int(4) > 0;
  const oneInWrites = hasPipeline ? pickOne([1, 2, 4], random) : 1 + random.int(2);
  const each = Array.from({ length: workload.producers }, (_, index) => {
    const own = workload.each?.[index] ?? {};
    const writes = (index === 0 && !hasPipeline) || random.int(oneInWrites) === 0;
    return writes
      ? { ...own, ...generateTransacting(workload, timeoutsMs, isNewest, random) }
      : own;
  });
  const [first, ...others] = groups;
  const pipeline = hasPipeline && {
    ...first!,
    ...generatePipeline(scenario, timeoutsMs, random),
    maxPollIntervalMs: Math.max(first!.maxPollIntervalMs, isFastNetwork(network) ? 0 : farPollMs),
  };
  const mostBack = hasPipeline ? mostBackWithResults : mostBackWithTransactions;
  const isolation = random.int(5) === 0 ? { isolation: 'read_uncommitted' as const } : {};
  return {
    ...scenario,
    cluster: {
      ...cluster,
      settings: { ...cluster.settings, ...generateSettings(scenario, isNewest, random) },
    },
    topics: pipeline ? [...scenario.topics, generateResults(scenario, random)] : scenario.topics,
    workload: {
      ...workload,
      ...isolation,
      versionsBack: isNewest ? 0 : Math.min(workload.versionsBack, mostBack),
      each,
      ...(pipeline ? { groups: [pipeline, ...others] } : {}),
    },
  };
}

/** Transactions need both. */
const careful = { acks: 'all', idempotent: true } as const;

function generateTransacting(
  { producers, recordsPerSecond }: Workload,
  timeoutsMs: readonly number[],
  isNewest: boolean,
  random: RandomStream,
): Own {
  // One that takes longer than a second hardly ever ends between faults.
  const mostRecords = Math.max(1, Math.floor(recordsPerSecond / producers));
  const abortPerMille = pickOne([0, 200, 500], random);
  const transactions = {
    records: Math.min(mostRecords, pickOne([1, 3, 10, 40], random)),
    // From far away one producer ends a handful of them: with all aborted nothing would be proved.
    abortPerMille: producers === 1 ? 0 : abortPerMille,
    timeoutMs: pickOne(timeoutsMs, random),
    protocol: isNewest ? (2 as const) : pickOne([1, 2, 2] as const, random),
  };
  return { ...careful, transactions };
}

/** It reads all topics but the one that it writes to. */
function generatePipeline(
  { topics }: ClusterScenario,
  timeoutsMs: readonly number[],
  random: RandomStream,
): Partial<GroupWorkload> {
  return {
    topics: topics.map(({ name }) => name),
    pattern: undefined,
    results,
    commits: 'with-results',
    transactionTimeoutMs: pickOne(timeoutsMs, random),
    maxPollRecords: pickOne([1, 10, 100], random),
  };
}

function generateResults(
  { topics }: ClusterScenario,
  random: RandomStream,
): ClusterScenario['topics'][number] {
  const { replicationFactor, configs } = topics[0]!;
  return topicSchema.parse({
    name: results,
    partitions: pickOne([1, 3], random),
    replicationFactor,
    configs,
  });
}

function generateSettings(
  { cluster, topics }: ClusterScenario,
  isNewest: boolean,
  random: RandomStream,
) {
  const replicationFactor = Math.min(3, cluster.brokers);
  // As careful with how transactions end as the topic is with its records.
  const minInsync = Number(topics[0]!.configs['min.insync.replicas'] ?? 1);
  return {
    transactionVersion: isNewest ? 2 : pickOne([0, 1, 2], random),
    transactionStateLogNumPartitions: 1 + random.int(4),
    transactionStateLogReplicationFactor: replicationFactor,
    transactionStateLogMinIsr: Math.min(replicationFactor, minInsync),
    transactionStateLogSegmentBytes: pickOne([1_048_576, 104_857_600], random),
    transactionAbortTimedOutTransactionCleanupIntervalMs: pickOne([500, 5_000], random),
  };
}

/** Gives the first transactional producer a probe, and makes some commits fail. */
export function withFailures<S extends ClusterScenario>(scenario: S, random: RandomStream): S {
  const { network, workload } = scenario;
  if (!hasTransactions(workload) || !isFastNetwork(network)) return scenario;
  const first = workload.each?.findIndex(({ transactions }) => transactions);
  const each = (workload.each ?? []).map((own, index) => {
    if (!own.transactions) return own;
    const { disruptions: known, timeoutMs } = own.transactions;
    const added = (['late-commit', 'bad-record', 'interrupt'] as const).filter(
      (kind) => random.int(3) > 0 && (kind !== 'late-commit' || timeoutMs <= longestAbandonedMs),
    );
    const disruptions = known && { disruptions: { ...known, kinds: [...known.kinds, ...added] } };
    const probe = index === first && { probeEveryMs: pickOne([150, 400], random) };
    return { ...own, transactions: { ...own.transactions, ...disruptions, ...probe } };
  });
  const groups = workload.groups?.map((group) => {
    if (group.commits !== 'with-results' || random.int(4) === 0) return group;
    return { ...group, transactionFailEveryMs: pickOne([2_000, 6_000], random) };
  });
  return { ...scenario, workload: { ...workload, each, ...(groups && { groups }) } };
}

/** An abandoned transaction blocks read_committed consumers for its whole timeout. */
const longestAbandonedMs = 3_000;

/**
 * Makes most transactional clients stall, outlive their successors or abandon transactions. In a
 * quarter of the seeds, unused transactional ids expire within the trial.
 */
export function withDisruptions<S extends ClusterScenario>(scenario: S, random: RandomStream): S {
  const { cluster, network, workload } = scenario;
  // On a slow network a producer completes only a few transactions anyway.
  if (!hasTransactions(workload) || !isFastNetwork(network)) return scenario;
  const each = (workload.each ?? []).map((own) => {
    if (!own.transactions || random.int(4) === 0) return own;
    const { timeoutMs } = own.transactions;
    const kinds = (['stall', 'zombie', 'abandon', 'empty'] as const).filter(
      (kind) => random.int(4) > 0 && (kind !== 'abandon' || timeoutMs <= longestAbandonedMs),
    );
    if (kinds.length === 0) return own;
    const everyMs = Math.max(timeoutMs, pickOne([2_000, 5_000], random));
    return { ...own, transactions: { ...own.transactions, disruptions: { everyMs, kinds } } };
  });
  const groups = workload.groups?.map((group) => {
    if (group.commits !== 'with-results' || random.int(3) === 0) return group;
    return { ...group, transactionStallEveryMs: Math.max(5_000, 3 * group.transactionTimeoutMs) };
  });
  const expiry = { transactionalIdExpirationMs: pickOne([2_000, 5_000], random) };
  const settings = { ...cluster.settings, ...(random.int(4) === 0 ? expiry : {}) };
  return {
    ...scenario,
    cluster: { ...cluster, settings },
    workload: { ...workload, each, ...(groups === undefined ? {} : { groups }) },
  };
}
