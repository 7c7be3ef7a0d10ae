import { scenario } from 'ordeal';

export default scenario({
  name: 'share-steady',
  description:
    'Three members of a share group consume a topic without faults. They accept, release and ' +
    'reject records, and renew locks or let them expire. No two members hold a record at once, ' +
    'and no accepted record comes again.',
  cluster: {
    brokers: 1,
    controllers: 'combined',
    settings: {
      offsetsTopicNumPartitions: 1,
      offsetsTopicReplicationFactor: 1,
      groupShareRecordLockDurationMs: 1_000,
      groupShareHeartbeatIntervalMs: 500,
      groupShareSessionTimeoutMs: 3_000,
    },
  },
  topics: [{ name: 'orders', partitions: 2, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 0,
    shareGroups: [
      {
        name: 'jobs',
        deliveryCountLimit: 3,
        releasePerMille: 100,
        rejectPerMille: 50,
        slowPerMille: 100,
        disruptEveryMs: 2_000,
      },
    ],
  },
  phases: { chaosMs: 10_000, calmMs: 1_000 },
});
