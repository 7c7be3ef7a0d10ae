import { scenario } from 'ordeal';

export default scenario({
  name: 'torn-writes',
  description:
    'Brokers lose power during writes that span many disk sectors. Only some sectors are ' +
    'written, and files and directory entries become durable out of order. Recovery ' +
    'truncates the log at the first incomplete batch and fetches the rest from the leader.',
  cluster: { settings: { replicaLagTimeMaxMs: 2_000 } },
  topics: [
    {
      name: 'orders',
      partitions: 3,
      configs: { 'min.insync.replicas': '2', 'internal.segment.bytes': '65536' },
    },
  ],
  workload: { consumers: 1, recordBytes: 4_000, recordsPerSecond: 60 },
  phases: { chaosMs: 60_000 },
  faults: {
    random: { everyMs: 8_000, kinds: ['power-loss'], durationMs: [100, 5_000] },
  },
});
