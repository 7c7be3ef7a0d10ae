import { scenario } from 'ordeal';

export default scenario({
  name: 'correlated-power-loss-with-flush',
  description:
    'All machines lose power at once, but every append is flushed before it is ' +
    'acknowledged. With flush.messages=1 an acknowledged record is on the disks of the ' +
    'ISR. Nothing is lost, at the cost of one sync per append.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2', 'flush.messages': '1' } }],
  phases: { chaosMs: 30_000, calmMs: 5_000 },
  limp: 'random',
  faults: {
    script: [{ kind: 'power-loss', atMs: 12_000, target: 'all nodes', durationMs: 3_000 }],
  },
});
