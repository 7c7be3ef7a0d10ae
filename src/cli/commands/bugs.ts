/** `ordeal bugs`: the museum of historical bugs, listed, or searched for blind and shrunk. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Exhibit } from '../../kafka-suite/bugs/exhibit.ts';
import { exhibitOf, exhibits } from '../../kafka-suite/bugs/registry.ts';
import { table } from '../../report/format.ts';
import { type Findings, readFindings } from '../../sweep/bugs/findings.ts';
import type { MutationScore } from '../../sweep/bugs/page.ts';
import { Tour } from '../../sweep/bugs/tour.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { interruption } from '../../sweep/interruption.ts';
import { parseCount } from '../../sweep/seeds.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import { huntSeed, workersOf } from './hunt.ts';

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
  const chosen = ids.length === 0 ? exhibits : ids.map(exhibitNamed);
  if (flags.hunt !== true) {
    process.stdout.write(listing(chosen));
    return exitCode.ok;
  }
  const { page = null, outputDir = 'reports' } = flags;
  const [trials, seed] = [parseCount(flags.trials, '--trials'), huntSeed(flags.seed)];
  // Beside the page, so that they are there for whoever reads it.
  const folder = page === null ? join(outputDir, 'museum') : page.replace(/\.md$/, '');
  const fresh: Findings = { seed, searched: {}, shrunk: {} };
  const findings = page === null ? fresh : readFindings(folder, fresh);
  // Whoever names one wants it searched for anew.
  for (const { id } of ids.length === 0 ? [] : chosen) {
    delete findings.searched[id];
    delete findings.shrunk[id];
  }
  const mutation = page === null ? null : mutationScore(page);
  const place = { folder, page, mutation, trials };
  const workers = new Workers(workersOf(flags.workers));
  const interrupt = interruption();
  const { signal: interrupted } = interrupt;
  interrupted.addEventListener('abort', () => workers.kill());
  try {
    const tour = new Tour(workers, findings, place, interrupted);
    await tour.searchFor(chosen);
    if (flags.shrink !== false) {
      await tour.shrink(chosen);
      // They belong to the whole page.
      if (ids.length === 0) await tour.shrinkByDesign();
    }
  } catch (error) {
    if (!interrupted.aborted) throw error;
  } finally {
    workers.end();
    interrupt.release();
  }
  return interrupted.aborted ? exitCode.interrupted : exitCode.ok;
}

function exhibitNamed(id: string): Exhibit {
  const exhibit = exhibitOf(id);
  if (exhibit === undefined) {
    const known = exhibits.map((one) => one.id).join(', ');
    throw new UsageError(`unknown bug "${id}": expected one of ${known}`);
  }
  return exhibit;
}

/** Beside the page lies what `npm run mutate` found last; null where it does not. */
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

function listing(chosen: readonly Exhibit[]): string {
  const rows = chosen.map(({ id, until, sentence, promise }) => [id, until, sentence, promise]);
  return `${table(['id', 'affected up to', 'what the bug does', 'guarantee it breaks'], rows)}\n`;
}
