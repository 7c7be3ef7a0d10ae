import { property, scenario } from 'ordeal';
import { type Checker, sendEvidence } from 'ordeal/checkers';

const partitionIsHot = property({
  name: 'partition-is-hot',
  sentence: 'the skewed keys did not give one partition at least 40 % of the records',
  say: ({ percent }: { percent: number }) => `the busiest partition got only ${percent} %`,
});

/** With an even load, the scenario would not test what it describes. */
const checkSkew: Checker = ({ history: { sends, acknowledged }, endUs }, report) => {
  const counts = new Map<string, number>();
  for (const { outcome, partition } of sends)
    if (outcome === 'ok' && partition !== null)
      counts.set(partition, (counts.get(partition) ?? 0) + 1);
  const percent = Math.floor((100 * Math.max(...counts.values())) / acknowledged);
  if (acknowledged === 0 || percent >= 40) return;
  const evidence = [sendEvidence(sends[0]!)] as const;
  report(partitionIsHot, { about: { percent }, atUs: endUs, partition: null, evidence });
};

export default scenario({
  name: 'hot-key',
  description:
    'One key of a thousand gets 60 % of the records, while brokers and group members fail. Its ' +
    'partition builds the largest backlog and takes the longest to catch up. The group still ' +
    'processes every record, in the order of each key.',
  topics: [{ name: 'orders', partitions: 12, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 150,
    keysPerProducer: 1_000,
    keySkew: 2,
    groups: [{ name: 'billing', members: 3 }],
  },
  phases: { chaosMs: 30_000 },
  faults: {
    random: {
      everyMs: 4_000,
      kinds: ['crash', 'restart', 'pause'],
      targets: ['b1', 'b2', 'b3', 'm1', 'm2', 'm3'],
      durationMs: [500, 6_000],
    },
  },
  checks: { properties: [partitionIsHot], checkers: [checkSkew] },
});
