import { scenario } from 'ordeal';

export default scenario({
  name: 'kafka-20634',
  description:
    'A deposed group coordinator truncates a pending commit, and copies another record to ' +
    'its offset before it unloads the group. It must not acknowledge the commit.',
  cluster: {
    brokers: 2,
    controllers: 1,
    fixedPlacement: true,
    settings: {
      brokerHeartbeatIntervalMs: 500,
      brokerSessionTimeoutMs: 2_000,
      groupInitialRebalanceDelayMs: 0,
      groupMinSessionTimeoutMs: 2_000,
      offsetsCommitTimeoutMs: 30_000,
      offsetsTopicNumPartitions: 1,
      offsetsTopicReplicationFactor: 2,
    },
  },
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1, replicas: [[2]] }],
  workload: {
    producers: 1,
    consumers: 0,
    recordsPerSecond: 5,
    groups: [
      // m1 waits for its commit throughout the faults.
      {
        name: 'billing',
        members: 1,
        commitEveryMs: 0,
        commitTimeoutMs: 30_000,
        sessionTimeoutMs: 30_000,
        maxPollIntervalMs: 30_000,
      },
      { name: 'audit', members: 1, sessionTimeoutMs: 2_000, heartbeatIntervalMs: 300 },
    ],
  },
  phases: { warmUpMs: 2_000, chaosMs: 11_000, calmMs: 500 },
  faults: {
    script: [
      // The next coordinator evicts m2, and so writes exactly one record.
      { kind: 'crash', target: 'm2', durationMs: 11_000 },
      { kind: 'isolate', target: 'b1', atMs: 200, durationMs: 5_300 },
      {
        kind: 'stall-threads',
        target: 'b1',
        thread: 'group-coordinator',
        oneIn: 1,
        stallMs: 10_000,
        atMs: 5_000,
        durationMs: 5_000,
      },
    ],
  },
  // The simulated brokers have no threads.
  acceptGaps: ['fault-without-effect:stall-threads'],
  breaksOnApache: 'committed-offset-durable >=4.3 <4.3.1',
});
