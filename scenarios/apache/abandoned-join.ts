import { scenario } from 'ordeal';
import { oneBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'abandoned-join',
  description:
    'The first join of a KIP-848 member arrives long after its retry, while the member revokes ' +
    'a partition. Apache Kafka gives the partition to another member at once.',
  cluster: oneBroker,
  topics: [{ name: 'orders', partitions: 2, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 5,
    groups: [{ name: 'billing', members: 2, protocol: 'consumer' }],
  },
  phases: { warmUpMs: 2_000, chaosMs: 12_000, calmMs: 1_000 },
  activities: {
    script: [
      { kind: 'join-late', by: 'm1', atMs: 1_000 },
      { kind: 'join-late', by: 'm2', atMs: 4_900 },
      { kind: 'stall-listener', by: 'm1', atMs: 4_000, durationMs: 6_000 },
    ],
  },
  faults: {
    script: [
      {
        kind: 'late-request',
        target: 'm1',
        api: 'ConsumerGroupHeartbeat',
        hangsUp: true,
        durationMs: 7_200,
      },
    ],
  },
  breaksOnApache: 'exclusive-ownership',
});
