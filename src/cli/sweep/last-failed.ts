import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { UsageError } from '../exit.ts';
import { latest } from '../output.ts';
import { problemOf } from '../problem.ts';
import type { DescribedScenario } from '../work/tasks.ts';
import type { Extent } from './jobs.ts';

const resultsSchema = z.object({
  runs: z.array(z.object({ scenario: z.string(), seed: z.string(), verdict: z.string() })),
});

/** What did not pass in the newest sweep, of these scenarios. Throws a UsageError without one. */
export function lastFailed(directory: string, scenarios: readonly DescribedScenario[]): Extent[] {
  const file = join(directory, latest, 'results.json');
  if (!existsSync(file))
    throw new UsageError(`--last-failed: ${file} does not exist: run without --last-failed first`);
  const failed = runsIn(file).filter(({ verdict }) => verdict !== 'pass');
  return scenarios.flatMap((scenario) => {
    const seeds = failed.filter((run) => run.scenario === scenario.name).map(({ seed }) => seed);
    return seeds.length === 0 ? [] : [{ scenario, seeds }];
  });
}

function runsIn(file: string): z.output<typeof resultsSchema>['runs'] {
  try {
    return resultsSchema.parse(JSON.parse(readFileSync(file, 'utf8'))).runs;
  } catch (error) {
    throw new UsageError(`--last-failed: ${file}: ${problemOf(error)}`);
  }
}
