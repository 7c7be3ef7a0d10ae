import { scenario } from 'ordeal';

export default scenario({
  name: 'kafka-19233',
  description:
    'A KIP-848 member misses two epochs and starts over. The coordinator must let it rejoin ' +
    'with epoch 0.',
  cluster: {
    brokers: 1,
    settings: {
      offsetsTopicNumPartitions: 1,
      offsetsTopicReplicationFactor: 1,
      groupConsumerHeartbeatIntervalMs: 500,
      groupConsumerSessionTimeoutMs: 10_000,
    },
  },
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 0,
    recordsPerSecond: 5,
    groups: [{ name: 'billing', members: 2, protocol: 'consumer' }],
  },
  phases: { warmUpMs: 3_000, chaosMs: 6_000, calmMs: 500 },
  faults: {
    script: [
      {
        kind: 'lost-response',
        target: 'm1',
        api: 'ConsumerGroupHeartbeat',
        responses: 1_000,
        durationMs: 5_000,
      },
      // The group's epoch rises when m2 leaves, and again when it joins.
      { kind: 'restart', target: 'm2', atMs: 100, durationMs: 2_000 },
    ],
  },
  breaksOnApache: 'stale-requests-fenced >=4.1.2 <4.2',
});
