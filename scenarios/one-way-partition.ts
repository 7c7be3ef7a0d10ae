import { scenario } from 'ordeal';

export default scenario({
  name: 'one-way-partition',
  description:
    'Traffic between one node and the others passes in one direction only. The node is ' +
    'fenced or leaves the ISR. One-way contact is never enough to acknowledge a write, win ' +
    'a vote or stay controller.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 45_000 },
  limp: 'random',
  faults: {
    random: { everyMs: 9_000, kinds: ['one-way-partition'], durationMs: [500, 18_000] },
  },
});
