/** Pages of a sweep's failures, after its last trial. */

import { join } from 'node:path';
import type { Reproduce } from '../../../report/reporter.ts';
import type { RunRecord } from '../../../trial/run/result.ts';
import type { Prepared } from '../../run/run-and-report.ts';
import { Firsts } from '../../triage/firsts.ts';
import type { TimeBudget } from '../../triage/time-budget.ts';
import { replayFolder } from '../output.ts';
import type { OutputOf } from '../reports.ts';
import { reportCommand } from '../reproduce.ts';
import { pageAssets } from './assets.ts';
import { pageName } from './failure-file.ts';
import { summaryWith } from './summary.ts';
import { chosenForPages, pageFor, pageFromTrace } from './sweep-pages.ts';

/** Pages of a sweep that nobody asked for: of its first distinct failures. */
export const defaultPageCount = 3;
const mostPages = 20;

const isAsked = (reporters: readonly OutputOf[]): boolean =>
  reporters.some(({ name }) => name === 'html');

export const assetsFor = async (reporters: readonly OutputOf[]) =>
  isAsked(reporters) ? pageAssets() : null;

export interface Swept {
  readonly records: readonly RunRecord[];
  /** The failed trials that have source lines, in the order in which they were printed. */
  readonly located: readonly RunRecord[];
  /** The trials whose replay has left a trace. */
  readonly traces: ReadonlyMap<RunRecord, string>;
  readonly reproduce: Reproduce;
  readonly time: TimeBudget;
}

export class FailurePages {
  readonly #prepared: Prepared;
  readonly #swept: Swept;
  readonly #chosen: readonly RunRecord[];
  readonly #lines = new Set<string>();

  constructor(prepared: Prepared, swept: Swept) {
    const { keeps, reporters } = prepared.settings;
    this.#prepared = prepared;
    this.#swept = swept;
    this.#chosen = keeps === 'none' ? [] : chosen(reporters, swept);
  }

  /** Writes the pages of trials that have no trace yet. */
  async replay(): Promise<void> {
    const { workers, settings } = this.#prepared;
    const { traces, reproduce, time } = this.#swept;
    const wanted = { directory: settings.directory, reproduce };
    for (const record of this.#chosen.filter((one) => !traces.has(one)))
      await this.#write(record, record.wallMs, () =>
        time.bound(workers, pageFor(workers, wanted, record)),
      );
  }

  /** Writes the other pages. It needs no worker. */
  async fromTraces(): Promise<void> {
    const { traces, reproduce } = this.#swept;
    for (const [record, trace] of traces) {
      if (!this.#chosen.includes(record)) continue;
      const { scenario } = this.#prepared.selections.find(
        (one) => one.scenario.name === record.scenario,
      )!;
      const summary = summaryWith(scenario.summary, record.bug ?? null);
      const about = { record, trace, reproduce: reproduce(record), summary };
      await this.#write(record, 0, (folder) => pageFromTrace({ ...about, folder }, scenario.code));
    }
  }

  /** Prints where the pages are. */
  announce(): void {
    const { reporters } = this.#prepared.settings;
    const isJson = reporters.some(({ name, file }) => name === 'json' && file === null);
    (isJson ? process.stderr : process.stdout).write([...this.#lines].join(''));
  }

  async #write(
    { scenario, seed }: RunRecord,
    needsMs: number,
    write: (folder: string) => Promise<string | null>,
  ): Promise<void> {
    const { settings, interrupted } = this.#prepared;
    const { time } = this.#swept;
    if (interrupted.aborted) return;
    const folder = replayFolder(settings.directory, scenario, seed);
    const page = join(folder, pageName);
    const problem = time.leftMs > needsMs ? await write(folder) : undefined;
    if (problem === null) this.#lines.add(`report: ${page}\n`);
    else if (problem === undefined || time.leftMs <= 0)
      this.#lines.add(
        `the budget left no time for the report. To write it: ${reportCommand(settings.outputDir)}\n`,
      );
    else if (!interrupted.aborted)
      process.stderr.write(`ordeal: could not write ${page}: ${problem}\n`);
  }
}

function chosen(reporters: readonly OutputOf[], { records, located }: Swept): RunRecord[] {
  if (isAsked(reporters)) return chosenForPages(records, mostPages);
  const failed = records.filter(
    ({ verdict, violations }) => verdict === 'fail' && violations.length,
  );
  const firsts = new Firsts();
  return [...located, ...failed]
    .filter((record) => firsts.before(record) === null)
    .slice(0, defaultPageCount);
}
