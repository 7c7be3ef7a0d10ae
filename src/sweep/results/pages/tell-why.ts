/** Pages of a sweep's failures, once it is over. */
import type { Reproduce, SweepEnd } from '../../../report/reporter.ts';
import type { Prepared } from '../../run/conduct.ts';
import type { OutputOf } from '../reports.ts';
import { pageAssets } from './assets.ts';
import { writePages } from './sweep-pages.ts';

/** Pages of a sweep that nobody asked for: of its first distinct failures. */
const mostPagesUnasked = 3;
const mostPages = 20;

const isAsked = (reporters: readonly OutputOf[]): boolean =>
  reporters.some(({ name }) => name === 'html');

export const assetsFor = async (reporters: readonly OutputOf[]) =>
  isAsked(reporters) ? pageAssets() : null;

export async function tellWhy(
  { workers, settings, interrupted }: Pick<Prepared, 'workers' | 'settings' | 'interrupted'>,
  { records: all, outputDirectory: directory }: SweepEnd,
  reproduce: Reproduce,
): Promise<void> {
  const { reporters } = settings;
  const [records, most] = isAsked(reporters)
    ? [all, mostPages]
    : [all.filter(({ verdict }) => verdict === 'fail'), mostPagesUnasked];
  const isJson = reporters.some(({ name, file }) => name === 'json' && file === null);
  const out = isJson ? process.stderr : process.stdout;
  for await (const { page, problem } of writePages(workers, {
    ...{ directory, records, most, reproduce },
  })) {
    if (interrupted.aborted) return;
    if (problem === null) out.write(`report: ${page}\n`);
    else process.stderr.write(`ordeal: could not write ${page}: ${problem}\n`);
  }
}
