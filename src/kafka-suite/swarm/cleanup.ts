/**
 * Draws what becomes of old records in a swarm: one topic in five is compacted, one in five deletes
 * what is old or too much, and the cleaner of all brokers is quick or slow.
 */
import { drawOne } from '../../base/draw.ts';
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
    logCleanerBackoffMs: drawOne([500, 2_000, 15_000], random),
    logCleanerIoBufferSize: drawOne([2_000, 524_288], random),
    logCleanerIoMaxBytesPerSecond: drawOne([100_000, 1_000_000_000], random),
  };
  // Results have no keys, which a compacted topic refuses.
  const others = resultTopics(workload);
  const kept = topics.map((topic) => (others.has(topic.name) ? topic : drawTopic(topic, random)));
  const isCompacted = kept.some(({ configs }) => configs['cleanup.policy'] !== undefined);
  return {
    ...scenario,
    cluster: { ...cluster, settings },
    topics: kept.map(fitting(workload, scenario.network)),
    workload: isCompacted ? withKeys(workload, random) : workload,
  };
}

function drawTopic(topic: Topic, random: RandomStream): Topic {
  const ticket = random.int(5);
  if (ticket > 1) return topic;
  const cleanup = ticket === 0 ? drawCompaction(random) : drawRetention(random);
  return { ...topic, configs: { ...topic.configs, ...cleanup } };
}

function drawCompaction(random: RandomStream): Record<string, string> {
  const policy = drawOne(['compact', 'compact', 'compact,delete'], random);
  return {
    'cleanup.policy': policy,
    'internal.segment.bytes': drawOne(['2048', '8192'], random),
    'min.cleanable.dirty.ratio': drawOne(['0', '0.3', '0.5'], random),
    // Who is away for longer misses what was deleted or aborted, and has it for ever.
    'delete.retention.ms': drawOne(['30000', '86400000'], random),
    'min.compaction.lag.ms': drawOne(['0', '0', '3000'], random),
    ...(policy === 'compact' ? {} : drawRetention(random)),
  };
}

const drawRetention = (random: RandomStream): Record<string, string> =>
  drawOne(
    [{ 'retention.ms': '5000' }, { 'retention.ms': '20000' }, { 'retention.bytes': '20000' }],
    random,
  );

/** Of a thousand records: one that is refused spoils its transaction, and most are to be sound. */
const mostKeyless = (transactions: Workload['transactions']): number =>
  Math.floor(50 / (transactions ? transactions.records : 1));

/** Some producers still send records without a key, and learn that these are refused. */
function withKeys(workload: Workload, random: RandomStream): Workload {
  const nullValuesPerMille = drawOne([50, 200, 500], random);
  const each = workload.each?.map((own) => ({
    ...own,
    ...(own.nullKeysPerMille === undefined
      ? {}
      : { nullKeysPerMille: Math.min(own.nullKeysPerMille, mostKeyless(own.transactions)) }),
    nullValuesPerMille,
  }));
  return { ...workload, nullValuesPerMille, ...(each === undefined ? {} : { each }) };
}
