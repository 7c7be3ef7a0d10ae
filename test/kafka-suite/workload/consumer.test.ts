import { expect, it } from 'vitest';
import type { Workload } from '../../../src/kafka-suite/config/workload.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

async function pollsWith(fetch: Workload['fetch']): Promise<number> {
  const reading = scenario({
    name: 'reading',
    description: 'One consumer of one partition.',
    topics: [{ name: 'orders', partitions: 1 }],
    workload: { consumers: 1, fetch },
    phases: { chaosMs: 1_000, calmMs: 500 },
  });
  const { history, result } = await runTrial(reading, '1');
  expect(result.violations).toEqual([]);
  return history.polls.filter(({ phase }) => phase === 'workload').length;
}

it('a consumer that wants many bytes is handed records as often as it is to wait', async () => {
  const patient = await pollsWith({ minBytes: 100_000 });
  expect(await pollsWith({ minBytes: 100_000, maxWaitMs: 50 })).toBeGreaterThan(3 * patient);
});

it('one that is still behind when all else rests may go on asking', async () => {
  const behind = scenario({
    name: 'behind',
    description: 'A consumer begins late, and takes one batch at a time.',
    cluster: { brokers: 1 },
    topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
    network: { latencyUs: 20_000, tailPerMille: 0 },
    workload: { consumers: 1, fetch: { maxPartitionBytes: 1 } },
    phases: { chaosMs: 12_000, calmMs: 500 },
    activities: { script: [{ kind: 'start-late', by: 'c1', atMs: 12_000 }] },
  });
  const { history, result } = await runTrial(behind, '1');
  expect(result.violations).toEqual([]);
  expect(history.polls.at(-1)!.atUs / 1_000).toBeGreaterThan(result.virtualMs - 100);
});
