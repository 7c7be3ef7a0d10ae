import { scenario } from 'ordeal';
import { oneBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'outdated-static-member',
  description:
    'A static, cooperative member crashes while it revokes a partition, and returns within its ' +
    'session. Apache Kafka starts no rebalance, so the partition has no owner.',
  cluster: oneBroker,
  topics: ['orders', 'other'].map((name) => ({ name, partitions: 2, replicationFactor: 1 })),
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 5,
    groups: [
      {
        name: 'billing',
        members: 3,
        topics: ['orders'],
        static: true,
        assignors: ['cooperative-sticky'],
      },
    ],
  },
  phases: { warmUpMs: 5_000, chaosMs: 10_000, calmMs: 1_000 },
  activities: {
    script: [
      // m1 only leads the group. If the leader returned, Ordeal's client would start a rebalance.
      { kind: 'resubscribe', by: 'm1', atMs: 0, topics: ['other'] },
      { kind: 'join-late', by: 'm2', atMs: 0 },
      { kind: 'stall-listener', by: 'm2', atMs: 3_000, durationMs: 5_000 },
      { kind: 'join-late', by: 'm3', atMs: 3_500 },
    ],
  },
  faults: { script: [{ kind: 'crash', target: 'm2', atMs: 6_000, durationMs: 1_000 }] },
  breaksOnApache: 'group-converges',
});
