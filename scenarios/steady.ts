import { scenario } from 'ordeal';

export default scenario({
  name: 'steady',
  description:
    'A baseline without faults. Every send is acknowledged, and every record is read once ' +
    'and in order.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 20_000 },
});
