import { scenario } from 'ordeal';

const change = { kind: 'change-voters', by: 'a1' } as const;

export default scenario({
  name: 'voter-change',
  description:
    'Two spare controllers become voters and the leader is removed again and again, while ' +
    'controllers crash, lose power and are cut off. No epoch has two leaders, no committed ' +
    'record is lost, brokers find a leader outside their configuration, and every requested ' +
    'change completes after healing. A trial without a voter change is inconclusive.',
  requires: ['voters-changed'],
  cluster: {
    controllers: 3,
    spareControllers: 2,
    settings: { metadataLogMaxRecordBytesBetweenSnapshots: 1_000, metadataMaxRetentionBytes: 1 },
  },
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  workload: { recordsPerSecond: 40 },
  phases: { chaosMs: 45_000 },
  limp: 'random',
  activities: {
    script: (['add', 'add', 'remove', 'remove', 'remove', 'remove', 'add', 'add'] as const).map(
      (which, index) => ({ ...change, atMs: 1_000 + 5_000 * index, change: which }),
    ),
  },
  faults: {
    random: {
      everyMs: 4_000,
      kinds: ['crash', 'power-loss', 'isolate', 'pause'],
      targets: ['controller', 'k1', 'k2', 'k3', 'k4', 'k5', 'b1'],
      durationMs: [200, 5_000],
    },
  },
});
