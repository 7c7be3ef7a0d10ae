/** Transfers in transactions while brokers fail, and what is owed to those who make them. */
import { property, scenario } from 'ordeal';
import { type Checker, operationEvidence, recordEvidence } from 'ordeal/checkers';

const wholeTransfer = property({
  name: 'whole-transfer',
  sentence: 'of a transfer one record counts and the other does not, or not as its end was told',
  say: ({ values, found }: { values: string; found: number }) =>
    `of ${values} readers of committed records have ${found}`,
});

const goesOn = property({
  name: 'goes-on',
  sentence: 'long after all was whole again no transfer could be made',
  say: ({ tried, error }: { tried: number; error: string }) =>
    `none of the last ${tried} transfers was made: ${error}`,
});

const calmMs = 20_000;
/** By then any client has found the brokers again. */
const laterMs = 10_000;

const checkTransfers: Checker = ({ history, endUs }, report) => {
  const records = new Map(history.records.map((record) => [record.value!, record]));
  const { all } = history.operations;
  for (const transfer of all) {
    const { commits, values } = transfer.about as { commits: boolean; values: string[] };
    const found = values.flatMap((value) => records.get(value) ?? []);
    const isKnown = transfer.outcome === 'ok';
    const right = isKnown ? [commits ? values.length : 0] : [0, values.length];
    if (right.includes(found.length)) continue;
    report(wholeTransfer, {
      about: { values: values.join(' and '), found: found.length },
      atUs: endUs,
      partition: null,
      evidence: [operationEvidence(transfer), ...found.map(recordEvidence)],
    });
  }
  const last = all.filter(({ invokedUs }) => invokedUs > endUs - laterMs * 1000);
  const [first] = last;
  if (first === undefined || last.some(({ outcome }) => outcome === 'ok')) return;
  report(goesOn, {
    about: { tried: last.length, error: String(first.error) },
    atUs: endUs,
    partition: null,
    evidence: [operationEvidence(first)],
  });
};

export default scenario({
  name: 'kafkajs-transactions',
  description:
    'A bank writes both records of each transfer in one transaction, while brokers fail.',
  cluster: { settings: { transactionStateLogNumPartitions: 1 } },
  topics: [{ name: 'orders', partitions: 2, configs: { 'min.insync.replicas': '2' } }],
  workload: { producers: 0, consumers: 0, isolation: 'read_committed' },
  machines: { bank: { entry: new URL('./transfer.mjs', import.meta.url) } },
  phases: { chaosMs: 20_000, calmMs },
  faults: {
    random: {
      everyMs: 2_000,
      kinds: ['crash', 'pause', 'isolate', 'restart', 'lost-response'],
      durationMs: [200, 5_000],
      targets: ['leader of orders-0', 'leader of orders-1', 'transaction coordinator of bank'],
    },
  },
  checks: { properties: [wholeTransfer, goesOn], checkers: [checkTransfers] },
});
