/** `ordeal bugs --hunt`. The command loads this file on demand, and the package bundles it. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { HistoricalBug } from '../../src/kafka-suite/bugs/historical-bug.ts';
import { exitCode, UsageError } from '../../src/sweep/exit.ts';
import { withWorkers } from '../../src/sweep/workers/with-workers.ts';
import { Workers } from '../../src/sweep/workers/workers.ts';
import { Catalogue } from './catalogue.ts';
import { type Findings, readFindings } from './findings.ts';
import type { MutationScore } from './page.ts';

export interface HuntOptions {
  readonly chosen: readonly HistoricalBug[];
  /** Whether the user named the bugs. Their earlier findings are then discarded. */
  readonly areNamed: boolean;
  readonly trials: number;
  readonly seed: number;
  readonly workers: number;
  readonly shrinks: boolean;
  readonly page: string | null;
  readonly outputDir: string;
}

/** Returns the exit code. */
export function huntBugs(options: HuntOptions): Promise<number> {
  const { chosen, areNamed, trials, seed, shrinks, page, outputDir } = options;
  const folder = page === null ? join(outputDir, 'museum') : page.replace(/\.md$/, '');
  const fresh: Findings = { seed, searched: {}, shrunk: {} };
  const findings = page === null ? fresh : readFindings(folder, fresh);
  for (const { id } of areNamed ? chosen : []) {
    delete findings.searched[id];
    delete findings.shrunk[id];
  }
  const place = { folder, page, mutation: page === null ? null : mutationScore(page), trials };
  const workers = new Workers(options.workers);
  return withWorkers([workers], async (interrupted) => {
    const catalogue = new Catalogue(workers, findings, place, interrupted);
    await catalogue.searchFor(chosen);
    if (shrinks) await catalogue.shrink(chosen);
    if (shrinks && !areNamed) await catalogue.shrinkByDesign();
    return interrupted.aborted ? exitCode.interrupted : exitCode.ok;
  });
}

/** The last score of `npm run mutate`, if it lies beside the page. */
function mutationScore(page: string): MutationScore | null {
  const file = join(dirname(page), 'mutation-score.json');
  if (!existsSync(file)) return null;
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as MutationScore;
  } catch {
    throw new UsageError(
      `--page: ${file} is not valid JSON: regenerate it with npm run mutate -- --score`,
    );
  }
}
