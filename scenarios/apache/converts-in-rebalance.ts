import { scenario } from 'ordeal';
import { oneBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'converts-in-rebalance',
  description:
    'A KIP-848 member joins a classic group while a cooperative member revokes partitions. ' +
    'Apache Kafka converts the group, and treats those partitions as free.',
  cluster: oneBroker,
  topics: [{ name: 'orders', partitions: 6, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 5,
    groups: [{ name: 'billing', members: 3, assignors: ['cooperative-sticky'] }],
  },
  phases: { warmUpMs: 5_000, chaosMs: 14_000, calmMs: 1_000 },
  activities: {
    script: [
      { kind: 'leave-group', by: 'm3', atMs: 0, durationMs: 6_000, protocol: 'consumer' },
      { kind: 'stall-listener', by: 'm1', atMs: 2_500, durationMs: 10_000 },
      { kind: 'join-late', by: 'm2', atMs: 3_000 },
    ],
  },
  breaksOnApache: 'exclusive-ownership',
});
