import { scenario } from 'ordeal';

export default scenario({
  name: 'retention-under-load',
  description:
    'Retention deletes records by age and size while brokers crash and consumers fall ' +
    'behind. Only committed records are deleted, offsets keep increasing, and a consumer ' +
    'whose position was deleted restarts at the log start.',
  cluster: { settings: { logRetentionCheckIntervalMs: 1_000 } },
  topics: [
    {
      name: 'clicks',
      partitions: 3,
      configs: {
        'min.insync.replicas': '2',
        'internal.segment.bytes': '8192',
        'segment.ms': '2000',
        'segment.jitter.ms': '500',
        'retention.ms': '5000',
        'retention.bytes': '60000',
      },
    },
  ],
  workload: { recordsPerSecond: 100, consumers: 3 },
  phases: { chaosMs: 45_000 },
  activities: { random: { everyMs: 4_000, kinds: ['pause-reading', 'seek', 'look-up'] } },
  faults: {
    random: { everyMs: 9_000, kinds: ['crash', 'pause', 'isolate'], durationMs: [500, 7_000] },
  },
});
