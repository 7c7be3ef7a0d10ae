import { scenario } from 'ordeal';

export default scenario({
  name: 'slow-disk-follower',
  description:
    "A follower's disk is slow, stalls or fails to sync. The follower leaves the ISR when " +
    'it lags too far, and rejoins when it has caught up. It fetches again any records that ' +
    'a failed sync lost.',
  cluster: { settings: { replicaLagTimeMaxMs: 2_000 } },
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  workload: { consumers: 1, recordsPerSecond: 40 },
  phases: { chaosMs: 25_000 },
  faults: {
    random: {
      everyMs: 4_000,
      kinds: ['slow-disk', 'stalled-disk', 'failed-sync'],
      targets: ['a follower of orders-0'],
      durationMs: [1_000, 6_000],
    },
  },
});
