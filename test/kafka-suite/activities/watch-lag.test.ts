import { expect, it } from 'vitest';
import type { Checker } from '../../../src/kafka-suite/checks/contract.ts';
import { checkCommits } from '../../../src/kafka-suite/checks/groups/commits.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

it('a monitor that is told an offset of long ago breaks committed-offset-durable', async () => {
  const forging: Checker = (given, report) => {
    const rounds = given.history.operations.all.filter(({ kind }) => kind === 'read-commits');
    Object.assign(rounds.at(-1)!.result!, rounds[0]!.result);
    checkCommits(given, report);
  };
  const watched = scenario({
    name: 'watched',
    description: 'A monitor asks what a group has committed.',
    topics: [{ name: 'orders', partitions: 1 }],
    cluster: { settings: { offsetsTopicNumPartitions: 1, groupInitialRebalanceDelayMs: 0 } },
    workload: { recordsPerSecond: 10, groups: [{ name: 'billing', members: 1 }] },
    phases: { chaosMs: 5_000, calmMs: 500 },
    activities: {
      script: [
        { kind: 'watch-lag', by: 'c1', atMs: 1_000, topic: 'orders', group: 'billing', times: 30 },
      ],
    },
    checks: { checkers: [forging] },
  });
  const { violations } = (await runTrial(watched, '1')).result;
  expect(violations).toMatchObject([
    { property: 'committed-offset-durable', about: { how: 'c1 received' } },
  ]);
});
