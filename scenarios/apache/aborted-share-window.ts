import { scenario } from 'ordeal';
import { oneShareBroker } from './parts/one-broker.ts';

export default scenario({
  name: 'aborted-share-window',
  description:
    'A producer aborts a transaction with more records than a read_committed share group may ' +
    'have in flight. Apache Kafka delivers nothing after it.',
  cluster: oneShareBroker,
  topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  workload: {
    producers: 1,
    consumers: 0,
    lingerMs: 500,
    transactions: { records: 150, abortPerMille: 500 },
    shareGroups: [{ name: 'jobs', members: 1, isolation: 'read_committed', maxRecordLocks: 100 }],
  },
  phases: { chaosMs: 15_000, calmMs: 1_000 },
  breaksOnApache: 'share-keeps-consuming',
});
