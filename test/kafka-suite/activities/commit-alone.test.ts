import { describe, expect, it } from 'vitest';
import type { ActivityInput } from '../../../src/kafka-suite/activities/registry.ts';
import type { Checker } from '../../../src/kafka-suite/checks/contract.ts';
import { checkLoneCommits } from '../../../src/kafka-suite/checks/groups/lone-commits.ts';
import { violationInWords } from '../../../src/report/text/words.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const commit = { kind: 'commit-alone', by: 'c1', topic: 'orders' } as const;
const script: ActivityInput[] = [
  { ...commit, atMs: 0, offset: 1 },
  { ...commit, atMs: 500, offset: 2, transaction: { openMs: 0, ends: 'commit' } },
  { ...commit, atMs: 1_500, offset: 3, transaction: { openMs: 1_000, ends: 'commit' } },
  { ...commit, atMs: 2_000, offset: 4, by: 'c2' },
  { ...commit, atMs: 3_000, offset: 5, transaction: { openMs: 0, ends: 'abort' } },
  { ...commit, atMs: 3_500, offset: 6, transaction: { openMs: 0, ends: 'never' } },
];

const committing = (checker: Checker, hasTransactions = true) =>
  scenario({
    name: 'committing',
    description: 'Consumers commit without being members.',
    topics: [{ name: 'orders', partitions: 1 }],
    cluster: { settings: { offsetsTopicNumPartitions: 1, transactionStateLogNumPartitions: 1 } },
    workload: {
      recordsPerSecond: 10,
      transactions: hasTransactions && {},
      groups: [{ name: 'billing', members: 1 }],
    },
    phases: { chaosMs: 4_000, calmMs: 500 },
    activities: { script },
    checks: { checkers: [checker] },
  });

/** What is said where the commit at this place of the script is taken to have been another. */
async function saidIf(at: number, otherwise: object): Promise<string[]> {
  const forging: Checker = (given, report) => {
    Object.assign(given.history.operations.all[at]!.about, otherwise);
    checkLoneCommits(given, report);
  };
  return (await runTrial(committing(forging), '1')).result.violations.map(violationInWords);
}

describe('commits without membership', () => {
  it('count in the order of the log, and not where they are aborted or left', async () => {
    let kept: number[] = [];
    const looking: Checker = ({ endUs, groups }) => {
      kept = groups
        .find('no members')!
        .between('orders-0', 0, endUs)
        .map(({ offset }) => offset);
    };
    const { history, result } = await runTrial(committing(looking), '1');
    expect(result.verdict).toBe('pass');
    expect(history.operations.all.map(({ outcome }) => outcome)).toEqual(script.map(() => 'ok'));
    expect(kept).toEqual([1, 2, 4]);
  });

  it.each([
    ['an acknowledged one is not kept', 0, { offset: 9 }, 'replicated none'],
    ['a committed transaction leaves nothing', 4, { ends: 'commit' }, 'replicated none'],
    ['an aborted one counts', 1, { ends: 'abort' }, 'an aborted transaction sets offset 2'],
  ])('break committed-offset-durable where %s', async (_, at, otherwise, words) => {
    expect(await saidIf(at, otherwise)).toEqual([expect.stringContaining(words)]);
  });

  it('in transactions are refused where the workload has none', async () => {
    const run = async () =>
      runTrial(
        committing(() => {}, false),
        '1',
      );
    await expect(run()).rejects.toThrow('set workload.transactions');
  });
});
