/** What `--against` measures. In each list of two, the other commit comes first. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { BenchRow } from '../row.ts';
import { startRunner, type TrialRunner, timeCommand } from './checkout.ts';
import { inPairs } from './pairs.ts';
import { failingSeed, inExample } from './waits.ts';

export interface Comparison {
  readonly checkouts: readonly string[];
  /** Projects that have the packages. The first call installs them. */
  projects(): Promise<readonly string[]>;
  readonly pairs: number;
  /** The trials of each side in one pair. */
  readonly seeds: number;
  /** Absolute paths: a scenario file, and plans that both sides can read. */
  readonly saved?: { readonly scenario: string; readonly plans: readonly string[] } | undefined;
}

export type Measurement = (comparison: Comparison) => Promise<BenchRow[]>;

const warmUpSeeds = [1001, 1002, 1003];

export const measurements: Readonly<Record<string, Measurement>> = {
  'quick-start': installed(['run', 'scenarios/orders.ts', '--runs', '5'], 1),
  'quick-start-cpu': inExample('run', 'scenarios/orders.ts', '--runs', '5'),
  'shrink-cpu': inExample('shrink', 'scenarios/orders.ts', '--seed', '1'),
  'audit-cpu': inExample('audit', '--set', 'replication.factor=3', '--set', 'acks=1'),
  'failing-go': failingSeed('go'),
  'failing-python': failingSeed('python'),
  'failing-java': failingSeed('java'),
  billing: trials('examples/billing/billing'),
  'nest-orders': trials('examples/nest-orders/outbox'),
  'shrink-service': shrinking('examples/billing/scenarios/commit-first'),
  start: installed(['run', 'steady'], 0),
  reference: trials('scenarios/reference'),
  'group-steady': trials('scenarios/group-steady'),
  'group-chaos': trials('scenarios/group-chaos'),
  'kafkajs-chaos': trials('scenarios/kafkajs-chaos'),
  swarm: trials('scenarios/swarm'),
  shrink: ({ checkouts, pairs }) =>
    inPairs(pairs, 's', (side) =>
      timeCommand(checkouts[side]!, ['shrink', 'acks-one-loses-writes', '--seed', '1']),
    ),
};

/** Ordeal's own process, without the real processes that it starts, from a cold start. */
export const savedPlans: Measurement = ({ checkouts, pairs, saved }) =>
  inPairs(pairs, 's of CPU in its own process', (side) =>
    withRunners([checkouts[side]!], saved!.scenario.replace(/\.ts$/, ''), async ([runner]) => {
      const { cpuS, failed } = await runner!.run(saved!.plans);
      if (failed.length > 0) console.log(`${failed} fail in ${checkouts[side]}`);
      return cpuS;
    }),
  );

/** As on a user's first run, Ordeal's cache is empty. */
function installed(words: readonly string[], exitCode: number): Measurement {
  return async ({ projects, pairs }) => {
    const folders = await projects();
    return inPairs(pairs, 's', (side) => {
      rmSync(join(folders[side]!, 'node_modules/.cache'), { recursive: true, force: true });
      return timeCommand(folders[side]!, words, exitCode);
    });
  };
}

function trials(scenario: string): Measurement {
  return ({ checkouts, pairs, seeds }) =>
    withRunners(checkouts, scenario, async (runners) => {
      await Promise.all(runners.map((runner) => runner.run(warmUpSeeds)));
      return inPairs(pairs, 's of CPU per trial', async (side, pair) => {
        const own = Array.from({ length: seeds }, (_, at) => pair * seeds + at + 1);
        const { cpuS, failed } = await runners[side]!.run(own);
        if (failed.length > 0) console.log(`seeds ${failed} fail in ${checkouts[side]}`);
        return cpuS / seeds;
      });
    });
}

/** Shrinks the first seed that fails on both sides. */
function shrinking(scenario: string): Measurement {
  return async ({ checkouts, pairs }) => {
    const seed = await withRunners(checkouts, scenario, async (runners) => {
      for (let seed = 1; seed <= 50; seed++) {
        const results = await Promise.all(runners.map((runner) => runner.run([seed])));
        if (results.every(({ failed }) => failed.length > 0)) return seed;
      }
      throw new Error(`no seed of ${scenario} fails on both sides`);
    });
    const words = ['shrink', `${scenario}.ts`, '--seed', String(seed)];
    return inPairs(pairs, `s for seed ${seed}`, (side) => timeCommand(checkouts[side]!, words));
  };
}

async function withRunners<T>(
  checkouts: readonly string[],
  scenario: string,
  use: (runners: readonly TrialRunner[]) => Promise<T>,
): Promise<T> {
  const runners = await Promise.all(checkouts.map((root) => startRunner(root, scenario)));
  try {
    return await use(runners);
  } finally {
    for (const runner of runners) runner.stop();
  }
}
