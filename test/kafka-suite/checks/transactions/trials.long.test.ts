import { describe, expect, it } from 'vitest';
import { scenario } from '../../../../src/index.ts';
import { transactionRules } from '../../../../src/kafka/client/transact/transaction-rules.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { kafkaTransactionRules } from '../../../../src/kafka/transaction/rules.ts';
import { runTrial } from '../../../../src/sweep/trial/steps.ts';
import type { KafkaOptions } from '../../../../src/trial/run/experiment.ts';

type Kind = 'stall' | 'zombie' | 'abandon' | 'empty' | 'late-commit' | 'bad-record' | 'interrupt';

async function run(
  kind: Kind | null,
  options: KafkaOptions = {},
  protocol: 1 | 2 = 2,
  recordsPerSecond = 20,
) {
  const disruptions = kind === null ? {} : { disruptions: { everyMs: 500, kinds: [kind] } };
  const transactions = { records: 3, abortPerMille: 0, timeoutMs: 500, protocol, ...disruptions };
  const settings = {
    transactionStateLogNumPartitions: 1,
    transactionAbortTimedOutTransactionCleanupIntervalMs: 100,
  };
  const given = scenario({
    name: 'transactions',
    description: 'One transactional producer without faults.',
    cluster: { settings },
    topics: [{ name: 'orders', partitions: 3 }],
    workload: { producers: 1, consumers: 1, recordsPerSecond, transactions },
    phases: { warmUpMs: 500, chaosMs: 160_000 / recordsPerSecond, calmMs: 500 },
  });
  const { result, history } = await runTrial(given, '1', options);
  const found = result.violations.flatMap(({ property, brokeWith }) => [property, ...brokeWith]);
  return { found, exercised: result.exercised!, all: history.transactions.all };
}

describe('the disruptions of a transactional producer', () => {
  it('stall: some transactions commit late, and others time out', async () => {
    const { found, all, exercised } = await run('stall');
    const stalled = all.filter(({ beganUs, endingUs }) => endingUs - beganUs > 250_000);
    expect(found).toEqual([]);
    expect(new Set(stalled.map(({ outcome }) => outcome))).toEqual(new Set(['ok', 'fail']));
    expect(exercised['transaction-times-out-on-time']!.times).toBeGreaterThan(0);
  });

  it.each([1, 2] as const)(
    'zombie: the old producer is fenced in protocol %i',
    async (protocol) => {
      const { found, all } = await run('zombie', {}, protocol);
      expect(found).toEqual([]);
      expect(all.filter(({ error }) => /FENCED|EPOCH/.test(error ?? '')).length).toBeGreaterThan(3);
    },
  );

  it('abandon: only the timeout ends the transaction', async () => {
    const { found, all, exercised } = await run('abandon');
    expect(found).toEqual([]);
    expect(all.at(-1)!.transactionalId).toMatch(/^p1\.\d+$/);
    expect(exercised['transaction-times-out-on-time']!.times).toBeGreaterThan(3);
  });

  it('late-commit: some commits come after the timeout', async () => {
    const { found, all } = await run('late-commit');
    expect(found).toEqual([]);
    expect(all.some(({ error }) => error === 'INVALID_TXN_STATE')).toBe(true);
  });

  it('bad-record: the commit fails', async () => {
    const { found, all } = await run('bad-record');
    expect(found).toEqual([]);
    expect(all.filter(({ outcome }) => outcome === 'fail').length).toBeGreaterThan(3);
  });

  it('interrupt: some commits do not succeed', async () => {
    const { found, all } = await run('interrupt', {}, 2, 100);
    expect(found).toEqual([]);
    expect(all.some(({ outcome }) => outcome !== 'ok')).toBe(true);
  });

  it('empty: a transaction without records commits', async () => {
    const { found, all } = await run('empty');
    expect(found).toEqual([]);
    expect(all.some(({ values, outcome }) => values.length === 0 && outcome === 'ok')).toBe(true);
  });
});

it('fails a coordinator that never completes, and the producer that waits for it', async () => {
  // It writes each marker once, and never hears that it is written.
  const transaction = { ...kafkaTransactionRules, settlesMarker: () => false };
  const { found } = await run(null, { rules: { transaction } });
  expect(found).toContain('prepared-transaction-completes');
  expect(found).toContain('transactional-producer-progresses');
});

it('fails a producer that does not retry CONCURRENT_TRANSACTIONS', async () => {
  const checkTransactionError = (code: number) =>
    code === errorCode.concurrentTransactions
      ? 'abortable'
      : transactionRules.checkTransactionError(code);
  const { found } = await run(null, { clientRules: { checkTransactionError } }, 1, 500);
  expect(found).toContain('transaction-retries-errors');
});

describe('transactionStallEveryMs', () => {
  const pipeline = (commits: 'with-results' | 'after') =>
    scenario({
      name: 'pipeline',
      description: 'A member stalls between its offsets and its commit.',
      cluster: { settings: { offsetsTopicNumPartitions: 1, transactionStateLogNumPartitions: 1 } },
      topics: ['orders', 'results'].map((name) => ({ name, partitions: 1 })),
      workload: {
        ...{ producers: 1, consumers: 0, recordsPerSecond: 10 },
        groups: [
          {
            ...{ name: 'g', members: 1, topics: ['orders'], results: 'results', commits },
            ...{ transactionTimeoutMs: 1_000, transactionStallEveryMs: 1_000 },
          },
        ],
      },
      phases: { chaosMs: 8_000, calmMs: 500 },
    });

  it('delays commits of a pipeline, which still has one result for each record', async () => {
    const { result, history } = await runTrial(pipeline('with-results'), '1');
    const durationsUs = history.transactions.all.map((one) => one.endedUs - one.beganUs);
    expect(result.verdict).toBe('pass');
    expect(durationsUs.filter((us) => us > 300_000).length).toBeGreaterThan(2);
  });

  it('is rejected for a group without transactions', () => {
    expect(() => pipeline('after')).toThrow(/transactionStallEveryMs: needs commits/);
  });
});
