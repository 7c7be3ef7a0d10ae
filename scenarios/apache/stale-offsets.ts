import { scenario } from 'ordeal';
import { offsetMonitor } from './parts/offset-monitor.ts';

const when = { event: 'offset-commit-response' } as const;

export default scenario({
  name: 'stale-offsets',
  description:
    "A group coordinator fails just after a commit, and its successor's high watermark cannot " +
    'advance. Apache Kafka returns an older offset to an OffsetFetch without require_stable.',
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
  faults: {
    script: [
      // b2 has the commit, but does not learn that it is below the high watermark.
      { kind: 'isolate', target: 'b2', from: 'brokers', when, durationMs: 6_000 },
      { kind: 'restart', target: 'b1', when: { ...when, afterMs: 600 }, durationMs: 5_000 },
    ],
  },
  breaksOnApache: 'service-assertions',
});
