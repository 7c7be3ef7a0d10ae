import { scenario } from 'ordeal';

export default scenario({
  name: 'correlated-power-loss',
  description:
    'All machines lose power at once, as in a data center outage. Kafka acknowledges from ' +
    'the page cache and relies on machines failing independently. Acknowledged records ' +
    'that no replica had synced are lost.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 30_000, calmMs: 20_000 },
  faults: {
    script: [{ kind: 'power-loss', atMs: 12_000, target: 'all nodes', durationMs: 3_000 }],
  },
  breaks: 'acked-not-lost',
});
