/**
 * Choices limits for a swarm that Kafka's defaults put beyond the reach of a trial: full answers,
 * full queues, too few fetch sessions, idle connections, files that are longer than what they hold,
 * batches that must be split, producers that brokers forget. Only the last takes a promise away.
 */
import { pickOne } from '../../base/pick.ts';
import { microsPerSecond } from '../../base/time.ts';
import { latencyOf } from '../../harness/scenario/scenario.ts';
import type { RandomStream } from '../../host/random.ts';
import { batchHeaderSize } from '../../kafka/records/batch.ts';
import { meanLatencyUs } from '../../sim/latency.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import { nodeSettings } from '../config/settings.ts';
import { isFastNetwork } from './swarm.ts';

/** Each limit is tight in one seed of so many. */
const oneInTight = 5;

/** A split batch carries two records per round trip, so a higher rate builds a lasting backlog. */
const mostRateOfSplitBatches = 100;

type Choices = Readonly<Record<string, readonly unknown[]>>;

const ofBrokers = {
  maxIncrementalFetchSessionCacheSlots: [0, 1, 3],
  queuedMaxRequestsPerConnection: [1, 2],
  queuedMaxRequestBytes: [65_536],
  connectionsMaxIdleMs: [10_000],
  replicaFetchResponseMaxBytes: [2_000, 20_000],
  fetchMaxBytes: [2_000, 20_000],
  transactionStateLogLoadBufferSize: [1, 1_000],
};

/** Generated half as often as the others: who is forgotten is promised less. */
const ofMemory = {
  producerIdExpirationMs: [1_000, 5_000],
  transactionalIdExpirationMs: [1_000, 5_000],
};

const ofTopics = {
  'segment.jitter.ms': ['500'],
  'segment.index.bytes': ['64', '256'],
  'max.compaction.lag.ms': ['5000'],
  'flush.ms': ['100', '2000'],
};

/** For all topics alike. */
const ofFiles = { preallocate: ['true'] };

const ofConsumers = {
  minBytes: [500, 100_000],
  maxWaitMs: [50],
  maxBytes: [2_000, 20_000],
  maxPartitionBytes: [1, 2_000],
};

export function withLimits<S extends ClusterScenario>(scenario: S, random: RandomStream): S {
  const { cluster, network, topics, workload } = scenario;
  // Little at a time from far away never catches up with the load.
  if (!isFastNetwork(network)) return scenario;
  const settings = { ...cluster.settings, ...someOf(ofBrokers, random) };
  const limits = topics.map(() => someOf(ofTopics, random));
  const fetch = someOf(ofConsumers, random);
  const files = someOf(ofFiles, random);
  const sizes = someOf({ 'max.message.bytes': [String(fewRecordsBytes(workload))] }, random);
  const recordsPerSecond =
    sizes['max.message.bytes'] === undefined
      ? workload.recordsPerSecond
      : Math.min(workload.recordsPerSecond, mostRateOfSplitBatches);
  const memory = random.int(2) === 0 ? someOf(ofMemory, random) : {};
  // Also where none is due: who takes away too much must show.
  const looks = { transactionRemoveExpiredTransactionCleanupIntervalMs: 2_000 };
  return withTimeToCatchUp({
    ...scenario,
    cluster: { ...cluster, settings: { ...settings, ...memory, ...looks } },
    topics: topics.map((topic, at) => ({
      ...topic,
      configs: { ...topic.configs, ...limits[at], ...files, ...sizes },
    })),
    workload: { ...workload, fetch, recordsPerSecond },
  });
}

/**
 * A follower copies one response per round trip. If the load takes more than a third of that, the
 * follower needs longer than usual to copy its backlog, so the deadline for healing grows with it.
 */
function withTimeToCatchUp<S extends ClusterScenario>(scenario: S): S {
  const { cluster, network, phases, workload } = scenario;
  const { fetchMaxBytes, replicaFetchResponseMaxBytes } = nodeSettings(cluster.settings);
  const bytes = Math.min(fetchMaxBytes, replicaFetchResponseMaxBytes);
  const records = Math.max(1, Math.floor(bytes / (workload.recordBytes + batchHeaderSize)));
  const roundTripUs = 2 * meanLatencyUs(latencyOf(network));
  const isBusy = 3 * workload.recordsPerSecond * roundTripUs > records * microsPerSecond;
  if (!isBusy || phases.healsIdle) return scenario;
  return { ...scenario, phases: { ...phases, healWithinMs: 5 * phases.healWithinMs } };
}

/** One record fits with all that it may carry, and a full batch of a producer does not. */
const fewRecordsBytes = ({ recordBytes }: ClusterScenario['workload']): number =>
  2 * recordBytes + 400;

function someOf<All extends Choices>(all: All, random: RandomStream) {
  const tight = Object.entries(all).filter(() => random.int(oneInTight) === 0);
  const generated = tight.map(([name, values]) => [name, pickOne(values, random)]);
  return Object.fromEntries(generated) as { [Name in keyof All]?: All[Name][number] };
}
