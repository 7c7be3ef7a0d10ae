import { scenario } from 'ordeal';

export default scenario({
  name: 'unclean-election-loses-writes',
  description:
    'With unclean.leader.election.enable, a replica outside the ISR becomes leader. With ' +
    'min.insync.replicas 1, an isolated leader acknowledges writes alone. When it is gone, ' +
    'the unclean election restores availability and loses those writes.',
  topics: [
    {
      name: 'orders',
      configs: { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' },
    },
  ],
  cluster: { controllers: 3, settings: { replicaLagTimeMaxMs: 6_000 } },
  phases: { chaosMs: 60_000, calmMs: 20_000 },
  faults: {
    script: [
      {
        kind: 'isolate',
        atMs: 1_000,
        target: 'leader of orders-0',
        durationMs: 25_000,
        from: 'brokers',
      },
      { kind: 'crash', atMs: 22_000, target: 'leader of orders-0', durationMs: 30_000 },
    ],
  },
  breaks: 'acked-not-lost',
});
