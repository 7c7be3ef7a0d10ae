/**
 * The configuration of a swarm on Apache Kafka. Each node is a JVM, and each request costs it CPU.
 * So the cluster is small, the load is light, and the chaos is short. A seed has the same
 * configuration on each release, except for what the release lacks.
 */
import { pickOne } from '../../../base/pick.ts';
import { networkSchema, phasesSchema } from '../../../harness/scenario/scenario.ts';
import type { RandomSource, RandomStream } from '../../../host/random.ts';
import { clusterSchema, topicSchema } from '../../../kafka-suite/config/scenario.ts';
import { shareGroupSchema } from '../../../kafka-suite/config/share-group.ts';
import { workloadSchema } from '../../../kafka-suite/config/workload.ts';
import { withCleanup } from '../../../kafka-suite/swarm/cleanup.ts';
import { withGroups } from '../../../kafka-suite/swarm/groups.ts';
import { generateProducers } from '../../../kafka-suite/swarm/producers.ts';
import { withRandomShareGroups } from '../../../kafka-suite/swarm/share-groups.ts';
import { weighted } from '../../../kafka-suite/swarm/swarm.ts';
import {
  withDisruptions,
  withFailures,
  withTransactions,
} from '../../../kafka-suite/swarm/transactions.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { withFewRequests } from './load.ts';
import { forRelease } from './release.ts';

type Cluster = Scenario['cluster'];

/** One seed in this many has a share group. */
const oneInShares = 3;

export function apacheSwarmOf(given: Scenario, random: RandomSource, version: string): Scenario {
  const own = random.stream('configuration');
  const cluster = generateCluster(own);
  const latencyUs = pickOne([100, 300, 2_000], own);
  const plain: Scenario = {
    ...given,
    cluster,
    topics: generateTopics(cluster.brokers, own),
    network: networkSchema.parse({ latencyUs, jitterUs: pickOne([0, latencyUs], own) }),
    phases: phasesSchema.parse({
      warmUpMs: 4_000,
      chaosMs: 14_000 + own.int(8_001),
      calmMs: 2_000,
      healsIdle: own.int(3) === 0,
    }),
    workload: generateProducers(generateWorkload(cluster.brokers, own), random.stream('producers')),
  };
  const grouped = withTwoGroups(withGroups(plain, random.stream('groups')));
  const transactional = withTransactions(grouped, random.stream('transactions'));
  const disrupted = withDisruptions(transactional, random.stream('disruptions'));
  const failing = withFailures(disrupted, random.stream('transaction-failures'));
  const cleaned = withCleanup(failing, random.stream('cleanup'));
  const shared = withRandomShareGroups(withShareGroup(cleaned, own), random.stream('share-groups'));
  return forRelease(withFewRequests(withSmallCoordinators(shared, own)), version);
}

/** Coordinators and recovery need only one node. Replication needs two brokers, and Raft three. */
function generateCluster(random: RandomStream): Cluster {
  const [brokers, controllers] = weighted<readonly [number, Cluster['controllers']]>(
    random,
    [7, [1, 'combined']],
    [1, [1, 1]],
    [4, [2, 1]],
    [5, [3, 'combined']],
    [3, [3, 1]],
  );
  const heartbeatMs = pickOne([500, 500, 2_000], random);
  const settings = {
    brokerHeartbeatIntervalMs: heartbeatMs,
    brokerSessionTimeoutMs: heartbeatMs * pickOne([4, 5], random),
    replicaLagTimeMaxMs: pickOne([2_000, 5_000, 30_000], random),
    replicaFetchBackoffMs: pickOne([200, 1_000], random),
    replicaHighWatermarkCheckpointIntervalMs: pickOne([1_000, 5_000], random),
    leaderImbalanceCheckIntervalSeconds: pickOne([2, 10, 300], random),
    logRetentionCheckIntervalMs: pickOne([2_000, 5_000], random),
  };
  return clusterSchema.parse({ brokers, controllers, settings });
}

function generateTopics(brokers: number, random: RandomStream): Scenario['topics'] {
  return ['orders', 'payments'].slice(0, pickOne([1, 1, 2], random)).map((name) => {
    // With two replicas on three brokers, a reassignment must copy data.
    const replicationFactor = Math.min(brokers, pickOne([2, 3, 3], random));
    const configs = {
      'min.insync.replicas': String(Math.min(replicationFactor, pickOne([1, 2, 2, 2], random))),
      ...pickOne([{}, { 'segment.ms': '2000' }], random),
      // It allows a power loss of the only replica, but costs five syncs for each batch.
      ...(random.int(4) === 0 && replicationFactor === 1 && { 'flush.messages': '1' }),
    };
    const partitions = pickOne([1, 2, 3], random);
    return topicSchema.parse({ name, partitions, replicationFactor, configs });
  });
}

function generateWorkload(brokers: number, random: RandomStream): Scenario['workload'] {
  const requestTimeoutMs = pickOne([1_000, 5_000], random);
  return workloadSchema.parse({
    producers: pickOne([1, 2, 2], random),
    consumers: 1,
    recordsPerSecond: pickOne(brokers === 1 ? [5, 10, 60] : [3, 6, 30], random),
    recordBytes: pickOne([16, 100, 1_000], random),
    keysPerProducer: pickOne([1, 12, 1_000], random),
    maxInFlight: pickOne([1, 2, 5], random),
    lingerMs: pickOne([0, 5, 50], random),
    requestTimeoutMs,
    deliveryTimeoutMs: requestTimeoutMs + pickOne([5_000, 30_000, 90_000], random),
  });
}

/** Keeps the first two groups, which cover both protocols. */
function withTwoGroups(scenario: Scenario): Scenario {
  const groups = scenario.workload.groups?.slice(0, 2);
  return groups ? { ...scenario, workload: { ...scenario.workload, groups } } : scenario;
}

function withShareGroup(scenario: Scenario, random: RandomStream): Scenario {
  if (random.int(oneInShares) > 0) return scenario;
  const shareGroups = [shareGroupSchema.parse({ name: 'jobs', random: true })];
  return { ...scenario, workload: { ...scenario.workload, shareGroups } };
}

/** Each partition of an internal topic costs files and replication. */
function withSmallCoordinators(scenario: Scenario, random: RandomStream): Scenario {
  const { cluster, topics } = scenario;
  const minInsyncReplicas = Number(topics[0]!.configs['min.insync.replicas']);
  const settings = {
    offsetsTopicReplicationFactor: cluster.brokers,
    ...cluster.settings,
    // With a sparse index, each fetch reads the headers of dozens of small batches.
    topicDefaults: {
      minInsyncReplicas,
      ...cluster.settings.topicDefaults,
      indexIntervalBytes: 256,
    },
    offsetsTopicNumPartitions: 1 + random.int(2),
    transactionStateLogNumPartitions: 1 + random.int(2),
  };
  return { ...scenario, cluster: { ...cluster, settings } };
}
