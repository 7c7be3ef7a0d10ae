import { scenario } from 'ordeal';
import { offsetMonitor } from './parts/offset-monitor.ts';

export default scenario({
  name: 'uncommitted-offsets',
  description:
    'A new group coordinator loads a commit that is not replicated, and its successor lacks ' +
    'that commit. No client is given its offset, on Apache Kafka either.',
  cluster: {
    controllers: 1,
    fixedPlacement: true,
    settings: { offsetsTopicNumPartitions: 1, transactionStateLogNumPartitions: 1 },
  },
  topics: [{ name: 'orders', partitions: 1 }],
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 5,
    groups: [{ name: 'billing', members: 1 }],
  },
  phases: { warmUpMs: 7_000, chaosMs: 8_000, calmMs: 1_000 },
  // Its subject is the cluster, and the program only sends requests.
  acceptGaps: ['loss-not-checked'],
  machines: { monitor: { program: offsetMonitor, mayIdle: true } },
  activities: {
    script: [{ kind: 'watch-lag', by: 'c1', atMs: 1_000, topic: 'orders', group: 'billing' }],
  },
  faults: {
    script: [
      {
        kind: 'isolate',
        target: 'b3',
        from: 'brokers',
        when: { event: 'offset-commit-response', afterMs: 800 },
        durationMs: 6_000,
      },
      { kind: 'restart', target: 'b1', atMs: 3_000, durationMs: 5_000 },
      { kind: 'restart', target: 'b2', atMs: 5_500, durationMs: 2_500 },
    ],
  },
});
