import { randomFaultKindNames, scenario } from 'ordeal';

export default scenario({
  name: 'chaos',
  description:
    'Random faults of many kinds hit four brokers in two racks and three separate ' +
    'controllers. Each seed generates its own mix. The fault budget keeps every plan ' +
    'within what RF 3 and min.insync.replicas 2 tolerate, so any violation is a bug.',
  cluster: {
    brokers: 4,
    controllers: 3,
    logDirectories: 2,
    racks: ['east', 'west'],
    settings: { logScrubIntervalMs: 2_000 },
  },
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 60_000 },
  limp: 'random',
  workload: { requestTimeoutMs: 10_000 },
  faults: { random: { everyMs: 5_000, kinds: [...randomFaultKindNames] } },
});
