import { scenario } from 'ordeal';
import { oneShareBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'late-share-initialization',
  description:
    'An InitializeShareGroupState request arrives after its retry. Apache Kafka erases the ' +
    "group's state, and delivers the accepted records again.",
  cluster: oneShareBroker,
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 0,
    recordsPerSecond: 5,
    shareGroups: [{ name: 'jobs', members: 1 }],
  },
  phases: { warmUpMs: 0, chaosMs: 10_000, calmMs: 1_000 },
  faults: {
    script: [
      {
        kind: 'late-request',
        target: 'b1',
        api: 'InitializeShareGroupState',
        hangsUp: true,
        durationMs: 6_000,
      },
      { kind: 'restart', target: 'q1', atMs: 5_000, durationMs: 3_000 },
    ],
  },
  breaksOnApache: 'share-completion-final',
});
