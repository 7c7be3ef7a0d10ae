import { scenario } from 'ordeal';

export default scenario({
  name: 'compaction-under-crashes',
  description:
    'A topic is compacted continuously while brokers crash and lose power. Each replica ' +
    'compacts independently, up to its high watermark. The latest value of each key and ' +
    'all unexpired tombstones survive any interruption of the cleaner.',
  // So slow that most compactions are interrupted somewhere.
  cluster: {
    settings: {
      logCleanerBackoffMs: 500,
      logCleanerIoBufferSize: 4_096,
      logCleanerIoMaxBytesPerSecond: 100_000,
    },
  },
  topics: [
    {
      name: 'profiles',
      partitions: 3,
      configs: {
        'min.insync.replicas': '2',
        'cleanup.policy': 'compact',
        'internal.segment.bytes': '8192',
        'min.cleanable.dirty.ratio': '0.2',
        'delete.retention.ms': '20000',
      },
    },
  ],
  workload: { recordsPerSecond: 100, nullValuesPerMille: 150, keysPerProducer: 20 },
  phases: { chaosMs: 50_000 },
  faults: {
    random: { everyMs: 8_000, kinds: ['crash', 'power-loss', 'isolate'], durationMs: [500, 6_000] },
  },
});
