import { scenario } from 'ordeal';
import { oneBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'full-disk-recovery',
  description:
    'A controller restarts while its disk is full. Apache Kafka takes the failed write for a ' +
    'corrupt segment, and deletes the metadata log.',
  cluster: { ...oneBroker, controllers: 1 },
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: { producers: 1, consumers: 1, recordsPerSecond: 5 },
  phases: { warmUpMs: 2_000, chaosMs: 10_000, calmMs: 1_000, healWithinMs: 30_000 },
  faults: {
    script: [
      { kind: 'crash', target: 'k1', durationMs: 1_000 },
      { kind: 'full-disk', target: 'k1', atMs: 500, durationMs: 6_000 },
    ],
  },
  breaksOnApache: 'converges >=4.0',
});
