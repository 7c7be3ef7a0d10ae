import { scenario } from 'ordeal';

export default scenario({
  name: 'mixed-chaos',
  description:
    'Transactions and groups of both protocols run under faults that Apache Kafka can have too. ' +
    'The replicas have fixed places, so a plan means the same on both clusters.',
  cluster: {
    controllers: 1,
    fixedPlacement: true,
    settings: {
      offsetsTopicNumPartitions: 1,
      transactionStateLogNumPartitions: 1,
      groupConsumerSessionTimeoutMs: 6_000,
      groupConsumerHeartbeatIntervalMs: 1_000,
      topicDefaults: { minInsyncReplicas: 2 },
    },
  },
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    producers: 2,
    consumers: 1,
    recordsPerSecond: 6,
    transactions: { records: 4, timeoutMs: 5_000 },
    requestTimeoutMs: 5_000,
    deliveryTimeoutMs: 20_000,
    groups: [
      { name: 'billing', members: 2, protocol: 'classic', static: true },
      { name: 'shipping', members: 2, protocol: 'consumer' },
    ],
  },
  phases: { warmUpMs: 5_000, chaosMs: 30_000, calmMs: 1_000 },
  faults: {
    // Apache Kafka has no delay points.
    points: 'none',
    random: {
      everyMs: 3_000,
      durationMs: [500, 12_000],
      kinds: [
        'crash',
        'power-loss',
        'restart',
        'pause',
        'isolate',
        'one-way-partition',
        'clog',
        'clock-jump',
        'lost-response',
        'late-request',
      ],
    },
  },
});
