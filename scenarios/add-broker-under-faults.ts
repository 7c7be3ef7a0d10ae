import { randomFaultKindNames, scenario } from 'ordeal';

export default scenario({
  name: 'add-broker-under-faults',
  description:
    'Two brokers join a cluster of three under random faults. Each takes its share of the ' +
    'replicas and leaders by reassignment, also of the offsets topic. Both additions complete, ' +
    'and nothing is lost, duplicated or reordered.',
  cluster: { brokers: 3, spareBrokers: 2, settings: { offsetsTopicNumPartitions: 4 } },
  topics: [{ name: 'orders', partitions: 8, configs: { 'min.insync.replicas': '2' } }],
  workload: { consumers: 1, groups: [{ name: 'billing', members: 2 }], requestTimeoutMs: 10_000 },
  phases: { chaosMs: 40_000 },
  limp: 'random',
  activities: {
    script: [
      { kind: 'add-broker', by: 'a1', atMs: 5_000, broker: 4 },
      // The throttle keeps these moves in progress for several faults.
      {
        kind: 'add-broker',
        by: 'a1',
        atMs: 20_000,
        broker: 5,
        throttle: 2_000,
        throttleForMs: 12_000,
      },
    ],
  },
  faults: {
    script: [{ kind: 'crash', atMs: 23_000, target: 'b5', durationMs: 2_000 }],
    random: { everyMs: 4_000, kinds: [...randomFaultKindNames], durationMs: [500, 6_000] },
  },
});
