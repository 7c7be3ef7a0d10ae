import { scenario } from 'ordeal';

export default scenario({
  name: 'fetch-from-nearest',
  description:
    'Consumers fetch from a replica in their own rack (KIP-392). That replica may lag, ' +
    'leave the ISR or crash. The consumer then falls back to the leader without skipping ' +
    'or repeating a record.',
  cluster: {
    racks: ['east', 'west', 'north'],
    settings: {
      replicaSelectorClass: 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
      replicaLagTimeMaxMs: 2_000,
    },
  },
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  workload: { consumers: 3 },
  phases: { chaosMs: 30_000 },
  faults: {
    random: {
      everyMs: 3_000,
      kinds: ['crash', 'pause', 'isolate', 'slow-connection'],
      targets: ['a follower of orders-0', 'leader of orders-0', 'c1', 'c2'],
      durationMs: [200, 4_000],
    },
  },
});
