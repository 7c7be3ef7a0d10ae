/**
 * Swarm: a configuration generated from a seed, over the ranges that `README.md`
 * lists. Extremes are generated more often than users have them: what is dangerous happens where
 * things are small, short and few. What a configuration promises follows from the table of
 * guarantees, as for any other.
 */
import { pickOne } from '../../base/pick.ts';
import { latencyOf, networkSchema, phasesSchema } from '../../harness/scenario/scenario.ts';
import type { RandomStream } from '../../host/random.ts';
import { defaultBatchBytes } from '../../kafka/client/produce/producer-types.ts';
import { meanLatencyUs } from '../../sim/latency.ts';
import type { Configuration } from '../config/scenario.ts';
import { clusterSchema, topicSchema } from '../config/scenario.ts';
import { workloadSchema } from '../config/workload.ts';

/** Whether a quorum with short time-outs still agrees, and records do not queue for seconds. */
export function isFastNetwork({ latencyUs, jitterUs }: Configuration['network']): boolean {
  return latencyUs + jitterUs <= 5_000;
}

/**
 * What all that waits is measured by. `slow`: Kafka's own time-outs, on networks that need them.
 * `usual`: some of them shorter. `brisk`: all of them, so that a leader falls, is replaced and
 * returns within a second or two, and a minute holds as many such changes as an hour of `slow`.
 */
type Tempo = 'slow' | 'usual' | 'brisk';

/**
 * How soon generated faults follow each other, and how long they last: about a fail-over's time.
 */
export interface Pace {
  readonly everyMs: number;
  readonly durationMs: readonly [shortest: number, longest: number];
}

export function generateConfiguration(
  random: RandomStream,
): Configuration & { readonly pace: Pace } {
  const network = generateNetwork(random);
  const tempo = isFastNetwork(network)
    ? weighted<Tempo>(random, [2, 'brisk'], [1, 'usual'])
    : 'slow';
  const cluster = generateCluster(tempo, random);
  const topics = generateTopics(cluster.brokers, random);
  const chaosMs = 30_000 + random.int(60_001);
  const workload = generateWorkload(random);
  const pace = generatePace(tempo, random);
  const phases = phasesSchema.parse({
    warmUpMs: 4_000,
    chaosMs,
    healsIdle: random.int(oneInIdle) === 0,
  });
  const versionsBack = pickOne(versionsBackGenerated, random);
  return {
    cluster: fetchingEnough(cluster, workload, network),
    topics: topics.map(fitting(workload, network)),
    phases,
    network,
    workload: { ...workload, versionsBack, recordsPerSecond: deliverable(workload, network) },
    pace,
  };
}

/** In one seed of so many nobody writes while the cluster heals. */
const oneInIdle = 3;

/** More, and clients know no zstd. */
const versionsBackGenerated = [0, 0, 0, 0, 0, 1, 2, 3, 5, 6] as const;

function generatePace(tempo: Tempo, random: RandomStream): Pace {
  if (tempo !== 'brisk')
    return { everyMs: pickOne([1_500, 3_000], random), durationMs: [500, 8_000] };
  return {
    everyMs: pickOne([400, 800, 1_600], random),
    durationMs: [50, pickOne([1_000, 3_000, 6_000], random)],
  };
}

/** What a record takes at most beside its value. */
const recordOverheadBytes = 200;

/** Most batches hold no more records than this. */
const usualBatchRecords = 4;

/**
 * In a segment that holds no usual batch every send would be refused; and a follower gets one a
 * fetch, which from far away has to be twice what comes in meanwhile.
 */
export function fitting(
  { recordBytes, recordsPerSecond }: Configuration['workload'],
  { jitterUs, latencyUs }: Configuration['network'],
) {
  return (topic: Configuration['topics'][number]): Configuration['topics'][number] => {
    const { 'internal.segment.bytes': segmentBytes, ...others } = topic.configs;
    const mostBytes = recordBytes + recordOverheadBytes;
    const fetchUs = 2 * (latencyUs + jitterUs);
    const recordsMeanwhile = (recordsPerSecond * fetchUs) / 1e6 / topic.partitions;
    const least = mostBytes * Math.max(usualBatchRecords, 2 * recordsMeanwhile);
    const isTooSmall = Number(segmentBytes) < least;
    return isTooSmall ? { ...topic, configs: others } : topic;
  };
}

/**
 * A producer gets one batch a partition acknowledged in three round trips, and all its keys may be
 * of one. With more than half that load it hardly works off a backlog, and its records run out of
 * time in its own queue, also when all is well.
 */
function deliverable(
  { producers, recordBytes, recordsPerSecond }: Configuration['workload'],
  network: Configuration['network'],
): number {
  const inBatch = Math.ceil(defaultBatchBytes / (recordBytes + recordOverheadBytes));
  const most = (producers * inBatch * 1e6) / (6 * meanLatencyUs(latencyOf(network)));
  return Math.min(recordsPerSecond, Math.ceil(most / 2));
}

/** A follower that gets less a fetch than comes in meanwhile, or hardly more, never catches up. */
function fetchingEnough(
  cluster: Configuration['cluster'],
  { recordBytes, recordsPerSecond }: Configuration['workload'],
  { jitterUs, latencyUs }: Configuration['network'],
): Configuration['cluster'] {
  const fetchUs = 2 * (latencyUs + jitterUs);
  const bytesMeanwhile = (recordsPerSecond * fetchUs * (recordBytes + recordOverheadBytes)) / 1e6;
  const { replicaFetchMaxBytes, ...others } = cluster.settings;
  const isEnough = (replicaFetchMaxBytes ?? 0) >= 4 * bytesMeanwhile;
  return isEnough ? cluster : { ...cluster, settings: others };
}

/** One of the choices, each as often as its weight says. */
export function weighted<T>(
  random: RandomStream,
  ...choices: readonly (readonly [number, T])[]
): T {
  let ticket = random.int(choices.reduce((sum, [weight]) => sum + weight, 0));
  for (const [weight, choice] of choices) {
    if (ticket < weight) return choice;
    ticket -= weight;
  }
  throw new Error('a ticket is below the sum of the weights');
}

const between = (least: number, most: number, random: RandomStream): number =>
  least + random.int(most - least + 1);

function generateCluster(tempo: Tempo, random: RandomStream): Configuration['cluster'] {
  const brokers = weighted(random, [1, 1], [1, 2], [10, 3], [5, 4], [3, 5], [1, 7]);
  const racks = pickOne([[], [], ['east', 'west'], ['east', 'west', 'north']], random);
  const controllers = weighted<'combined' | number>(
    random,
    [6, 'combined'],
    [1, 1],
    [3, 3],
    [1, 5],
  );
  return clusterSchema.parse({
    brokers,
    controllers,
    logDirectories: weighted(random, [4, 1], [1, 2], [1, 3]),
    racks,
    settings: generateSettings(tempo, random),
  });
}

interface TimeOuts {
  readonly heartbeat: readonly number[];
  readonly election: readonly number[];
  readonly quorumFetch: readonly number[];
  readonly lag: readonly number[];
  readonly fetchWait: readonly number[];
  readonly backoff: readonly number[];
}

/** Milliseconds. */
const timeOuts: Readonly<Record<Tempo, TimeOuts>> = {
  slow: {
    heartbeat: [2_000],
    election: [1_000],
    quorumFetch: [2_000],
    // No segment is under way for longer, however heavy the tail: ISRs come to rest.
    lag: [5_000, 10_000, 30_000],
    fetchWait: [50, 200, 500],
    backoff: [50, 200, 1_000],
  },
  usual: {
    heartbeat: [200, 500, 2_000],
    election: [300, 1_000],
    quorumFetch: [600, 2_000],
    lag: [800, 2_000, 5_000, 30_000],
    fetchWait: [50, 200, 500],
    backoff: [50, 200, 1_000],
  },
  brisk: {
    heartbeat: [100, 200],
    election: [100, 300],
    quorumFetch: [600],
    lag: [500, 800, 2_000],
    fetchWait: [20, 100],
    backoff: [20, 100],
  },
};

function generateSettings(tempo: Tempo, random: RandomStream): object {
  const choices = timeOuts[tempo];
  const heartbeat = pickOne(choices.heartbeat, random);
  const election = pickOne(choices.election, random);
  const fetchTimeout = pickOne(choices.quorumFetch, random);
  return {
    replicaLagTimeMaxMs: pickOne(choices.lag, random),
    replicaFetchWaitMaxMs: pickOne(choices.fetchWait, random),
    replicaFetchBackoffMs: pickOne(choices.backoff, random),
    // A batch at a time on a slow network would never catch up with the load.
    replicaFetchMaxBytes:
      tempo === 'slow' ? 1_048_576 : pickOne([1_000, 20_000, 1_048_576], random),
    replicaHighWatermarkCheckpointIntervalMs: pickOne([200, 1_000, 5_000, 30_000], random),
    leaderImbalanceCheckIntervalSeconds: pickOne([1, 2, 10, 300], random),
    brokerHeartbeatIntervalMs: heartbeat,
    brokerSessionTimeoutMs: heartbeat * pickOne([3, 4, 5], random),
    controllerQuorumElectionTimeoutMs: election,
    controllerQuorumElectionBackoffMaxMs: election,
    controllerQuorumFetchTimeoutMs: fetchTimeout,
    controllerQuorumRequestTimeoutMs: fetchTimeout,
    controllerQuorumAppendLingerMs: pickOne([0, 5, 25], random),
    logScrubIntervalMs: pickOne([1_000, 5_000, 86_400_000], random),
  };
}

function generateTopics(brokers: number, random: RandomStream): Configuration['topics'] {
  const names = ['orders', 'payments', 'audit'].slice(0, weighted(random, [6, 1], [3, 2], [1, 3]));
  return names.map((name) => {
    const replicationFactor = Math.min(
      brokers,
      weighted(random, [1, 1], [2, 2], [10, 3], [3, 4], [1, 5]),
    );
    const minInsync = weighted(
      random,
      [2, 1],
      [8, Math.min(2, replicationFactor)],
      [1, Math.max(1, replicationFactor - 1)],
    );
    const configs = { 'min.insync.replicas': String(minInsync), ...generateConfigs(random) };
    const partitions = weighted(random, [4, 1], [4, 3], [3, 6], [1, 16]);
    return topicSchema.parse({ name, partitions, replicationFactor, configs });
  });
}

function generateConfigs(random: RandomStream): Record<string, string> {
  const configs: Record<string, string> = {};
  const sometimes = (perCent: number, name: string, values: readonly string[]): void => {
    const generated = random.int(100) < perCent;
    const value = pickOne(values, random);
    if (generated) configs[name] = value;
  };
  sometimes(50, 'internal.segment.bytes', ['2048', '8192', '65536']);
  sometimes(20, 'segment.ms', ['1000', '10000']);
  sometimes(30, 'index.interval.bytes', ['1', '256']);
  sometimes(15, 'flush.messages', ['1', '10']);
  sometimes(10, 'message.timestamp.type', ['LogAppendTime']);
  sometimes(5, 'unclean.leader.election.enable', ['true']);
  return configs;
}

function generateNetwork(random: RandomStream): Configuration['network'] {
  const latencyUs = pickOne([100, 300, 2_000, 20_000], random);
  return networkSchema.parse({
    latencyUs,
    jitterUs: pickOne([0, latencyUs, latencyUs * 5], random),
    tailPerMille: pickOne([0, 5, 50], random),
  });
}

function generateWorkload(random: RandomStream): Configuration['workload'] {
  const acks = weighted<'all' | 0 | 1>(random, [8, 'all'], [1, 1], [1, 0]);
  const requestTimeoutMs = pickOne([1_000, 5_000, 30_000], random);
  const recordBytes: number = weighted(random, [2, 16], [5, 100], [2, 1_000], [1, 20_000]);
  return workloadSchema.parse({
    producers: between(1, 6, random),
    consumers: between(1, 4, random),
    recordsPerSecond: recordBytes > 1_000 ? 10 : pickOne([5, 30, 100, 200], random),
    recordBytes,
    keysPerProducer: pickOne([1, 12, 1_000], random),
    acks,
    idempotent: acks === 'all' && random.int(5) > 0,
    maxInFlight: pickOne([1, 2, 5], random),
    lingerMs: pickOne([0, 5, 50], random),
    requestTimeoutMs,
    deliveryTimeoutMs: requestTimeoutMs + pickOne([5_000, 30_000, 90_000], random),
  });
}
