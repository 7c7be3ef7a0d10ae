import { scenario } from 'ordeal';

export default scenario({
  name: 'ignored-sync-loses-writes',
  description:
    'Disks acknowledge syncs without making data durable, then all brokers lose power. ' +
    'Every append is flushed before it is acknowledged, but a volatile disk cache defeats ' +
    'that. No Kafka setting prevents this loss.',
  cluster: { controllers: 3 },
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2', 'flush.messages': '1' } }],
  phases: { chaosMs: 25_000, calmMs: 20_000 },
  faults: {
    script: [
      { kind: 'ignored-sync', atMs: 0, target: 'all brokers', durationMs: 12_000 },
      { kind: 'power-loss', atMs: 11_000, target: 'all brokers', durationMs: 3_000 },
    ],
  },
  breaks: 'acked-not-lost',
});
