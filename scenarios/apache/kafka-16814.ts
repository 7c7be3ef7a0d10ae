import { scenario } from 'ordeal';

export default scenario({
  name: 'kafka-16814',
  description:
    'A broker crashes after it has created the folder of a partition, and before a background ' +
    'thread has stored the topic id there. It must start again.',
  cluster: {
    brokers: 1,
    settings: {
      brokerHeartbeatIntervalMs: 500,
      brokerSessionTimeoutMs: 2_000,
      offsetsTopicNumPartitions: 2,
      offsetsTopicReplicationFactor: 1,
    },
  },
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  // The member's first request creates the offsets topic.
  workload: {
    producers: 1,
    consumers: 0,
    recordsPerSecond: 5,
    groups: [{ name: 'billing', members: 1 }],
  },
  phases: { warmUpMs: 0, chaosMs: 2_000, healWithinMs: 10_000, calmMs: 500 },
  faults: {
    script: [
      {
        kind: 'stall-threads',
        target: 'b1',
        thread: 'kafka-scheduler',
        oneIn: 1,
        stallMs: 10_000,
        durationMs: 1_600,
      },
      { kind: 'crash', target: 'b1', atMs: 1_500, durationMs: 200 },
    ],
  },
  // The simulated brokers have no threads.
  acceptGaps: ['fault-without-effect:stall-threads'],
  breaksOnApache: 'converges >=3.7 <3.7.1',
});
