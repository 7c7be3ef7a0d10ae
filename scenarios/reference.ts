import { faultKindNames, scenario } from 'ordeal';

export default scenario({
  name: 'reference',
  description:
    'The speed benchmark: three machines, 50 records a second and a fault about every ten ' +
    'seconds. Each machine is broker and controller. Three idempotent producers with ' +
    'acks=all send 100-byte records to six partitions, and three consumers read ' +
    'everything. The guarantees of RF 3 and min.insync.replicas 2 must hold.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 120_000 },
  faults: {
    random: { everyMs: 10_000, kinds: faultKindNames.filter((kind) => kind !== 'throttle') },
  },
});
