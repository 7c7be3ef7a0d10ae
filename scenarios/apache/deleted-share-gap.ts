import { scenario } from 'ordeal';
import { oneShareBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'deleted-share-gap',
  description:
    'Records are deleted while a member of a share group holds them, and then the broker ' +
    'crashes. Apache Kafka keeps fetching a deleted offset, and delivers nothing more.',
  cluster: oneShareBroker,
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 0,
    recordsPerSecond: 5,
    shareGroups: [{ name: 'jobs', members: 1, lockDurationMs: 10_000, slowPerMille: 500 }],
  },
  phases: { warmUpMs: 8_000, chaosMs: 3_000, calmMs: 1_000 },
  activities: {
    script: [
      { kind: 'delete-records', by: 'a1', atMs: 0, topic: 'orders', partition: 0, perMille: 800 },
    ],
  },
  faults: { script: [{ kind: 'crash', target: 'b1', atMs: 500, durationMs: 100 }] },
  breaksOnApache: 'share-keeps-consuming',
});
