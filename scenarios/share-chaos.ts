import { randomFaultKindNames, scenario } from 'ordeal';

const configs = { 'min.insync.replicas': '2' };

export default scenario({
  name: 'share-chaos',
  description:
    'Random faults hit a cluster and the members of two share groups. Each seed generates the ' +
    "groups' settings and their members' behavior. Leaders move, partitions are added, and " +
    'records are aborted and deleted. Any violation is a bug.',
  cluster: {
    controllers: 1,
    settings: {
      brokerSessionTimeoutMs: 2_000,
      brokerHeartbeatIntervalMs: 400,
      replicaLagTimeMaxMs: 3_000,
      offsetsTopicNumPartitions: 1,
      transactionStateLogNumPartitions: 1,
      topicDefaults: { minInsyncReplicas: 2 },
    },
  },
  topics: [
    { name: 'orders', partitions: 2, configs },
    { name: 'payments', partitions: 1, configs },
  ],
  workload: {
    producers: 2,
    consumers: 0,
    recordsPerSecond: 60,
    lingerMs: 200,
    requestTimeoutMs: 5_000,
    each: [{ transactions: { records: 15, abortPerMille: 300, timeoutMs: 5_000 } }],
    shareGroups: [
      { name: 'jobs', random: true },
      { name: 'mail', topics: ['payments'], random: true },
    ],
  },
  phases: { warmUpMs: 6_000, chaosMs: 25_000, calmMs: 3_000 },
  activities: {
    random: {
      everyMs: 4_000,
      kinds: ['hand-over', 'move-leaders', 'add-partitions', 'delete-records', 'burst'],
    },
  },
  faults: {
    random: { everyMs: 3_000, durationMs: [200, 4_000], kinds: [...randomFaultKindNames] },
  },
});
