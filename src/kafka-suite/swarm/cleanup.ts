/**
 * Choices what becomes of old records in a swarm: one topic in five is compacted, one in five
 * deletes what is old or too much, and the cleaner of all brokers is quick or slow.
 */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import { resultTopics } from '../config/group.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import type { Workload } from '../config/workload.ts';
import { fitting } from './swarm.ts';

type Topic = ClusterScenario['topics'][number];

export function withCleanup<S extends ClusterScenario>(scenario: S, random: RandomStream): S {
  const { cluster, topics, workload } = scenario;
  const settings = {
    ...cluster.settings,
    logCleanerBackoffMs: pickOne([500, 2_000, 15_000], random),
    logCleanerIoBufferSize: pickOne([2_000, 524_288], random),
    logCleanerIoMaxBytesPerSecond: pickOne([100_000, 1_000_000_000], random),
  };
  // Results have no keys, which a compacted topic refuses.
  const others = resultTopics(workload);
  const kept = topics.map((topic) =>
    others.has(topic.name) ? topic : generateTopic(topic, random),
  );
  const isCompacted = kept.some(({ configs }) => configs['cleanup.policy'] !== undefined);
  return {
    ...scenario,
    cluster: { ...cluster, settings },
    topics: kept.map(fitting(workload, scenario.network)),
    workload: isCompacted ? withKeys(workload, random) : workload,
  };
}

function generateTopic(topic: Topic, random: RandomStream): Topic {
  const ticket = random.int(5);
  if (ticket > 1) return topic;
  const cleanup = ticket === 0 ? generateCompaction(random) : generateRetention(random);
  return { ...topic, configs: { ...topic.configs, ...cleanup } };
}

function generateCompaction(random: RandomStream): Record<string, string> {
  const policy = pickOne(['compact', 'compact', 'compact,delete'], random);
  return {
    'cleanup.policy': policy,
    'internal.segment.bytes': pickOne(['2048', '8192'], random),
    'min.cleanable.dirty.ratio': pickOne(['0', '0.3', '0.5'], random),
    // Who is away for longer misses what was deleted or aborted, and has it for ever.
    'delete.retention.ms': pickOne(['30000', '86400000'], random),
    'min.compaction.lag.ms': pickOne(['0', '0', '3000'], random),
    ...(policy === 'compact' ? {} : generateRetention(random)),
  };
}

const generateRetention = (random: RandomStream): Record<string, string> =>
  pickOne(
    [{ 'retention.ms': '5000' }, { 'retention.ms': '20000' }, { 'retention.bytes': '20000' }],
    random,
  );

/** Of a thousand records: one that is refused spoils its transaction, and most are to be sound. */
const mostKeyless = (transactions: Workload['transactions']): number =>
  Math.floor(50 / (transactions ? transactions.records : 1));

/** Some producers still send records without a key, and learn that these are refused. */
function withKeys(workload: Workload, random: RandomStream): Workload {
  const nullValuesPerMille = pickOne([50, 200, 500], random);
  const each = workload.each?.map((own) => ({
    ...own,
    ...(own.nullKeysPerMille === undefined
      ? {}
      : { nullKeysPerMille: Math.min(own.nullKeysPerMille, mostKeyless(own.transactions)) }),
    nullValuesPerMille,
  }));
  return { ...workload, nullValuesPerMille, ...(each === undefined ? {} : { each }) };
}
