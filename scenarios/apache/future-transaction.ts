import { scenario } from 'ordeal';
import { oneBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'future-transaction',
  description:
    "A producer abandons a transaction that began while its coordinator's clock was 50 minutes " +
    'ahead. Apache Kafka does not abort it after its timeout.',
  cluster: oneBroker,
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 5,
    transactions: { timeoutMs: 2_000, disruptions: { everyMs: 1_500, kinds: ['abandon'] } },
  },
  phases: { warmUpMs: 2_000, chaosMs: 4_000, calmMs: 1_000 },
  faults: {
    script: [{ kind: 'clock-jump', target: 'b1', offsetMs: 3_000_000, durationMs: 3_000 }],
  },
  breaksOnApache: 'last-stable-offset-progresses',
  // The final read stops at the open transaction too.
  mayBreak: ['converges', 'unseen'],
});
