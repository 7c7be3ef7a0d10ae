import { expect, it } from 'vitest';
import { scenario } from '../../../../src/index.ts';
import { kafkaTransactionRules } from '../../../../src/kafka/transaction/rules.ts';
import { runTrial } from '../../../../src/sweep/trial/steps.ts';

const given = scenario({
  name: 'probe',
  description: 'A probe and a pipeline with failing commits, without faults.',
  cluster: { settings: { offsetsTopicNumPartitions: 1, transactionStateLogNumPartitions: 1 } },
  topics: ['orders', 'results'].map((name) => ({ name, partitions: 2 })),
  workload: {
    ...{ producers: 1, consumers: 0, recordsPerSecond: 10 },
    transactions: { records: 1, abortPerMille: 0, probeEveryMs: 10 },
    groups: [
      {
        ...{ name: 'g', members: 1, topics: ['orders'], results: 'results' },
        ...{ commits: 'with-results', transactionFailEveryMs: 300 },
      },
    ],
  },
  phases: { chaosMs: 8_000, calmMs: 500 },
});

it('passes a correct cluster, with failed and unknown commits in the pipeline', async () => {
  const { result, history } = await runTrial(given, '1');
  const ofMember = history.transactions.all.filter(({ by }) => by === 'm1');
  expect(result.verdict).toBe('pass');
  expect(new Set(ofMember.map(({ outcome }) => outcome))).toEqual(new Set(['ok', 'fail', 'info']));
  expect(result.exercised!['stable-offsets']!.times).toBeGreaterThan(0);
});

it('finds a coordinator that rejects every request for a new epoch', async () => {
  // No producer of protocol 2 sends that request.
  const transaction = { ...kafkaTransactionRules, mayRaiseEpoch: () => false };
  const { result } = await runTrial(given, '1', { rules: { transaction } });
  expect(result.violations.map(({ property }) => property)).toContain(
    'transaction-error-has-cause',
  );
});
