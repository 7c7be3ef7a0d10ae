import { scenario } from 'ordeal';
import { batchesOf } from './batches.ts';

export default scenario({
  ...batchesOf('kafkajs-placed', 'partition'),
  description: 'Records name partitions that their topic does not have. Nothing fails.',
  topics: [{ name: 'orders', partitions: 3 }],
  phases: { chaosMs: 0, calmMs: 1_000 },
  faults: {},
});
