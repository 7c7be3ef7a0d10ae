import { scenario } from 'ordeal';
import { oneShareBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'deleted-share-gap',
  description:
    'A broker crashes while a member of a share group holds records, and some of those are then ' +
    'deleted. Apache Kafka keeps fetching a deleted offset, and delivers nothing more.',
  cluster: oneShareBroker,
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 0,
    recordsPerSecond: 5,
    shareGroups: [{ name: 'jobs', members: 1, lockDurationMs: 10_000, slowPerMille: 500 }],
  },
  phases: { warmUpMs: 8_000, chaosMs: 16_000, calmMs: 1_000 },
  activities: {
    script: [
      {
        kind: 'delete-records',
        by: 'a1',
        atMs: 14_000,
        topic: 'orders',
        partition: 0,
        perMille: 150,
      },
    ],
  },
  faults: {
    script: [
      { kind: 'crash', target: 'b1', durationMs: 100 },
      { kind: 'crash', target: 'q1', atMs: 50, durationMs: 15_000 },
    ],
  },
  breaksOnApache: 'share-keeps-consuming',
});
