import { randomFaultKindNames, scenario } from 'ordeal';

export default scenario({
  name: 'decommission-broker',
  description:
    'Two of five brokers are drained, stopped and unregistered under random faults. Their ' +
    'partitions and their group and transaction coordinators move to the other three. Both ' +
    'removals complete, and nothing is lost, duplicated or reordered.',
  cluster: {
    brokers: 5,
    settings: { offsetsTopicNumPartitions: 4, transactionStateLogNumPartitions: 4 },
  },
  topics: [{ name: 'orders', partitions: 8, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    consumers: 1,
    each: [{ transactions: {} }],
    groups: [{ name: 'billing', members: 2 }],
    requestTimeoutMs: 10_000,
  },
  phases: { chaosMs: 40_000 },
  limp: 'random',
  activities: {
    script: [
      { kind: 'remove-broker', by: 'a1', atMs: 5_000, broker: 5 },
      // The throttle keeps these moves in progress for several faults.
      {
        kind: 'remove-broker',
        by: 'a1',
        atMs: 20_000,
        broker: 4,
        throttle: 2_000,
        throttleForMs: 12_000,
      },
    ],
  },
  faults: {
    random: { everyMs: 4_000, kinds: [...randomFaultKindNames], durationMs: [500, 6_000] },
  },
});
