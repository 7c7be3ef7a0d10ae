/** Pages of a sweep's failures, after its last trial. */
import type { RunRecord } from '../../../kafka-suite/run/result.ts';
import type { Reproduce } from '../../../report/reporter.ts';
import type { Prepared } from '../../run/conduct.ts';
import { Firsts } from '../../triage/firsts.ts';
import type { TimeBudget } from '../../triage/time-budget.ts';
import type { OutputOf } from '../reports.ts';
import { reportCommand } from '../reproduce.ts';
import { pageAssets } from './assets.ts';
import { chosenForPages, writePages } from './sweep-pages.ts';

/** Pages of a sweep that nobody asked for: of its first distinct failures. */
const mostPagesUnasked = 3;
const mostPages = 20;

const isAsked = (reporters: readonly OutputOf[]): boolean =>
  reporters.some(({ name }) => name === 'html');

export const assetsFor = async (reporters: readonly OutputOf[]) =>
  isAsked(reporters) ? pageAssets() : null;

/** Returns a function that prints where the pages are, for the end of the output. */
export async function writeFailurePages(
  { workers, settings, interrupted }: Pick<Prepared, 'workers' | 'settings' | 'interrupted'>,
  all: readonly RunRecord[],
  reproduce: Reproduce,
  time: TimeBudget,
): Promise<() => void> {
  const { reporters, directory, outputDir, keeps } = settings;
  const failed = all.filter(({ verdict, violations }) => verdict === 'fail' && violations.length);
  const firsts = new Firsts();
  const records = isAsked(reporters)
    ? chosenForPages(all, mostPages)
    : failed.filter((record) => firsts.before(record) === null).slice(0, mostPagesUnasked);
  const isJson = reporters.some(({ name, file }) => name === 'json' && file === null);
  const out = isJson ? process.stderr : process.stdout;
  const lines: string[] = [];
  for (const record of keeps === 'none' ? [] : records) {
    if (interrupted.aborted) break;
    if (!isAsked(reporters) && time.leftMs < record.wallMs) {
      lines.push(
        `the budget left no time for the report. To write it: ${reportCommand(outputDir)}\n`,
      );
      break;
    }
    const wanted = { directory, records: [record], most: 1, reproduce };
    for await (const { page, problem } of writePages(workers, wanted)) {
      if (problem === null) lines.push(`report: ${page}\n`);
      else if (!interrupted.aborted)
        process.stderr.write(`ordeal: could not write ${page}: ${problem}\n`);
    }
  }
  return () => void out.write(lines.join(''));
}
