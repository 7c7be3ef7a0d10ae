import { scenario } from 'ordeal';

const churn = (atMs: number) =>
  [
    { kind: 'recreate-topic', by: 'a1', atMs, topic: 'audit', partitions: 2, replicationFactor: 3 },
    { kind: 'hand-over', by: 'a1', atMs: atMs + 2_000, topic: 'orders', partition: 0, times: 4 },
  ] as const;

export default scenario({
  name: 'snapshot-catch-up',
  description:
    'Nodes take a snapshot every few records and delete their metadata log below it. A running ' +
    'broker and then a voter are cut off while topics are re-created, and catch up by ' +
    'FetchSnapshot. Every loaded snapshot equals the log that it replaces, and the log stays ' +
    'bounded. A trial in which no snapshot is fetched is inconclusive.',
  requires: ['snapshot-fetched'],
  cluster: {
    brokers: 4,
    settings: {
      metadataLogMaxRecordBytesBetweenSnapshots: 400,
      metadataLogSegmentMs: 2_000,
      metadataMaxRetentionBytes: 1,
      controllerQuorumFetchSnapshotMaxBytes: 512,
    },
  },
  topics: [
    { name: 'orders', configs: { 'min.insync.replicas': '2' } },
    { name: 'audit', partitions: 2, configs: { 'min.insync.replicas': '2' } },
  ],
  workload: { recordsPerSecond: 40 },
  phases: { chaosMs: 45_000 },
  activities: { script: [4_000, 10_000, 26_000, 32_000].flatMap(churn) },
  faults: {
    script: [
      { kind: 'isolate', target: 'b4', atMs: 2_000, durationMs: 18_000 },
      { kind: 'isolate', target: 'b3', atMs: 24_000, durationMs: 16_000 },
    ],
    random: { everyMs: 6_000, kinds: ['crash', 'power-loss', 'restart'], durationMs: [200, 3_000] },
  },
});
