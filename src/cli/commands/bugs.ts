/** `ordeal bugs`: lists the historical bugs, or searches for them. */
import type { HistoricalBug } from '../../kafka-suite/bugs/historical-bug.ts';
import { historicalBugOf, historicalBugs } from '../../kafka-suite/bugs/registry.ts';
import { table } from '../../report/format.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { parseCount } from '../../sweep/seeds.ts';
import { workersOf } from '../../sweep/workers/with-workers.ts';
import { huntSeed } from './hunt.ts';

export interface BugsFlags {
  readonly hunt?: boolean;
  readonly trials: string;
  readonly seed?: string;
  readonly workers?: string;
  readonly shrink?: boolean;
  readonly page?: string;
  readonly outputDir?: string;
}

export async function bugs(ids: readonly string[], flags: BugsFlags): Promise<number> {
  const chosen = ids.length === 0 ? historicalBugs : ids.map(bugNamed);
  if (flags.hunt !== true) {
    process.stdout.write(listing(chosen));
    return exitCode.ok;
  }
  const { huntBugs } = await import('../../../tools/bugs/main.ts');
  return huntBugs({
    chosen,
    areNamed: ids.length > 0,
    trials: parseCount(flags.trials, '--trials'),
    seed: huntSeed(flags.seed),
    workers: workersOf(flags.workers),
    shrinks: flags.shrink !== false,
    page: flags.page ?? null,
    outputDir: flags.outputDir ?? 'reports',
  });
}

function bugNamed(id: string): HistoricalBug {
  const historicalBug = historicalBugOf(id);
  if (historicalBug === undefined) {
    const known = historicalBugs.map((one) => one.id).join(', ');
    throw new UsageError(`unknown bug "${id}": expected one of ${known}`);
  }
  return historicalBug;
}

function listing(chosen: readonly HistoricalBug[]): string {
  const rows = chosen.map(({ id, until, sentence, promise }) => [id, until, sentence, promise]);
  return `${table(['id', 'fixed in', 'what the bug does', 'guarantee it breaks'], rows)}\n`;
}
