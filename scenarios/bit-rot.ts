import { scenario } from 'ordeal';

export default scenario({
  name: 'bit-rot',
  description:
    'Disks corrupt old data: bits flip, sectors become unreadable and writes land in the ' +
    'wrong place. Brokers reread their records every two seconds. A broker that finds ' +
    'damage discards its replica and fetches it again. No record is lost, and no corrupt ' +
    'record is delivered.',
  cluster: { brokers: 4, settings: { logScrubIntervalMs: 2_000, replicaLagTimeMaxMs: 2_000 } },
  topics: [{ name: 'orders', partitions: 4, configs: { 'min.insync.replicas': '2' } }],
  workload: { consumers: 1, recordsPerSecond: 60 },
  phases: { chaosMs: 60_000 },
  faults: {
    random: {
      everyMs: 5_000,
      kinds: ['bit-rot', 'unreadable-sector', 'misdirected-write', 'crash'],
      durationMs: [500, 4_000],
    },
  },
});
