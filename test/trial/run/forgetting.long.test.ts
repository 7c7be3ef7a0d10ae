import { describe, expect, it } from 'vitest';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import type { ScenarioInput } from '../../../src/trial/scenario/scenario.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const run = (input: Partial<ScenarioInput>) =>
  runTrial(
    scenario({
      name: 'forgetting',
      description: 'Brokers forget producers soon.',
      topics: [{ name: 'orders', partitions: 1 }],
      phases: { chaosMs: 5_000, calmMs: 1_000 },
      ...input,
    }),
    '1',
  );

describe('where brokers forget a producer before it repeats a batch', () => {
  const lostAnswers: Partial<ScenarioInput> = {
    cluster: { settings: { producerIdExpirationMs: 1 } },
    workload: { producers: 1, consumers: 1, recordsPerSecond: 10 },
    faults: {
      script: [{ kind: 'lost-response', target: 'all brokers', api: 'Produce', durationMs: 3_000 }],
    },
  };

  it('records stand twice', async () => {
    const { violations } = (await run({ ...lostAnswers, breaks: 'duplicate' })).result;
    expect(violations.map(({ property }) => property)).toContain('duplicate');
  });

  it('nobody has promised otherwise', async () => {
    expect((await run(lostAnswers)).result).toMatchObject({ verdict: 'pass', violations: [] });
  });

  it('nor where they forget since a restart with other settings', async () => {
    const settings = { producerIdExpirationMs: 1 };
    const restarted: Partial<ScenarioInput> = {
      ...lostAnswers,
      cluster: {},
      phases: { chaosMs: 20_000, calmMs: 1_000 },
      faults: {
        script: [
          ...['b1', 'b2', 'b3'].map((target, at) => {
            return {
              kind: 'reconfigure' as const,
              target,
              atMs: 4_000 * at,
              durationMs: 100,
              settings,
            };
          }),
          {
            kind: 'lost-response',
            target: 'all brokers',
            api: 'Produce',
            atMs: 15_000,
            durationMs: 3_000,
          },
        ],
      },
    };
    expect((await run({ ...restarted, breaks: 'duplicate' })).result.violations).not.toEqual([]);
    expect((await run(restarted)).result).toMatchObject({ verdict: 'pass', violations: [] });
  });
});

it('a producer whose transactional id has expired is refused, and begins anew', async () => {
  const settings = {
    transactionStateLogNumPartitions: 1,
    transactionalIdExpirationMs: 500,
    transactionRemoveExpiredTransactionCleanupIntervalMs: 100,
  };
  const { history, result } = await run({
    cluster: { settings },
    workload: { producers: 1, consumers: 1, transactions: { records: 1, abortPerMille: 0 } },
    activities: { script: [{ kind: 'silence', by: 'p1', atMs: 1_000, durationMs: 2_000 }] },
  });
  expect(result).toMatchObject({ verdict: 'pass', violations: [] });
  const { all } = history.transactions;
  const refused = all.findIndex(({ error }) => error === 'INVALID_PRODUCER_ID_MAPPING');
  expect(refused).toBeGreaterThan(0);
  expect(all[refused + 1]!.outcome).toBe('ok');
});

it('backdated records stand in the log with times that fall', async () => {
  const { history, result } = await run({ workload: { producers: 1, backdatedMs: 1_000 } });
  expect(result.verdict).toBe('pass');
  const times = history.sends.toSorted((a, b) => a.offset - b.offset).map((one) => one.timestamp);
  expect(times.some((time, at) => time < (times[at - 1] ?? 0))).toBe(true);
});
