import { activityKindNames, randomFaultKindNames, scenario } from 'ordeal';

export default scenario({
  name: 'swarm',
  description:
    'Each seed generates its own configuration and faults of every kind. Brokers (one to ' +
    'seven), topics, timeouts, clients, load and network all vary. The configuration ' +
    'determines which faults are allowed and which properties apply, so any violation is a ' +
    'bug.',
  swarm: true,
  limp: 'random',
  activities: { random: { everyMs: 2_000, kinds: [...activityKindNames] } },
  faults: {
    random: {
      everyMs: 3_000,
      kinds: [...randomFaultKindNames, 'partition-error'],
      durationMs: [500, 8_000],
    },
  },
});
