/** What the trials of a sweep have given so far, and what is missing at its end. */

import { join } from 'node:path';
import { verdictWithoutGaps } from '../../harness/run/result.ts';
import type { Tally } from '../../harness/search/coverage/tally.ts';
import type { CheckedSum } from '../../report/checked.ts';
import type {
  CommandFor,
  Difference,
  Reproduce,
  SweepEnd,
  SweepProblem,
} from '../../report/reporter.ts';
import { runKey } from '../../report/reporter.ts';
import { missingRealStarts } from '../../report/snapshots.ts';
import { tallyFor } from '../../trial/coverage/sorts.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { planName, runFolder } from '../results/output.ts';
import { reproduceCommand, scenarioCommand, withFlagsOf } from '../results/reproduce.ts';
import { compareSeeds } from '../seeds.ts';
import { Failures } from '../triage/failures.ts';
import type { TrialResponse } from '../trial/request.ts';
import { countsOf } from './brief.ts';
import { countOf, type Selection } from './requests.ts';
import type { Settings } from './settings.ts';

export class Totals {
  readonly records: RunRecord[] = [];
  readonly differences: Difference[] = [];
  readonly failures = new Failures();
  readonly checked: CheckedSum;
  readonly coverage: Tally | null;
  /** The scenarios that get no further seed, because they check nothing. */
  readonly bailed = new Set<string>();
  readonly reads: Record<string, string> = {};
  failed = 0;
  readonly #selections: readonly Selection[];
  readonly #settings: Settings;
  /** The `runKey` of each trial whose files were saved. */
  readonly #saved = new Set<string>();

  /** `resumed`: the responses in the journal. */
  constructor(
    selections: readonly Selection[],
    settings: Settings,
    resumed: readonly TrialResponse[],
  ) {
    this.#selections = selections;
    this.#settings = settings;
    this.coverage = settings.counts ? tallyFor(selections.map(({ scenario }) => scenario)) : null;
    this.checked = countsOf(resumed);
    for (const response of resumed) this.add(response);
  }

  add(response: TrialResponse): void {
    const { record, difference, internal, reached, isKept } = response;
    this.records.push(record);
    this.failures.add(response);
    Object.assign(this.reads, response.reads);
    if (isKept) this.#saved.add(runKey(record));
    if (reached) this.coverage?.add(reached);
    if (difference !== null) this.differences.push(difference);
    if (record.verdict === 'fail' || difference !== null || internal !== null) this.failed++;
  }

  /** Ends a scenario whose first trials were all inconclusive, as later ones will be too. */
  bailIfInconclusive(scenario: string): void {
    const own = this.records.filter((one) => one.scenario === scenario);
    if (own.length >= 3 && own.every((one) => verdictWithoutGaps(one) === 'inconclusive'))
      this.bailed.add(scenario);
  }

  get hasReachedBail(): boolean {
    return this.failed >= this.#settings.bail;
  }

  /** Null if all trials ran, or if only the budget limits their number. */
  whyIncomplete(interrupted: AbortSignal): SweepEnd['cut'] {
    const count = countOf(this.#selections);
    if (interrupted.aborted) return 'interrupted';
    if ((this.hasReachedBail || this.bailed.size > 0) && this.records.length !== count)
      return 'enough failures';
    return count === null || this.records.length >= count ? null : 'out of time';
  }

  /** A budget may end a sweep early, but a scenario without any trial has not passed. */
  untested(interrupted: AbortSignal): SweepProblem[] {
    if (interrupted.aborted || this.hasReachedBail) return [];
    const { shard } = this.#settings;
    if (shard !== null && countOf(this.#selections) === 0) {
      const message = `no trial ran: shard ${shard.index}/${shard.count} has no seed. Use fewer shards or more seeds`;
      return [{ kind: 'incomplete', message }];
    }
    const tested = new Set(this.records.map(({ scenario }) => scenario));
    return this.#selections
      .filter(({ scenario, seeds }) => seeds?.length !== 0 && !tested.has(scenario.name))
      .map(({ scenario }) => ({
        kind: 'incomplete',
        message: `no trial of ${scenario.name} ran within the budget. Raise --budget`,
      }));
  }

  /** A part of a sweep, or one named seed, need not have real starts. */
  withoutRealStarts(): SweepProblem[] {
    const { shard, seeds, namesSeeds, isLastFailed } = this.#settings;
    const isPart = shard !== null || isLastFailed || (namesSeeds && seeds!.length === 1);
    return isPart ? [] : missingRealStarts(this.records);
  }

  readonly reproduce: Reproduce = (record, anywhere = false) => {
    const { scenario: name, seed } = record;
    const { directory, outputDir, kafka, bug, complete } = this.#settings;
    const { asked } = this.#selections.find(({ scenario }) => scenario.name === name)!.scenario;
    if (anywhere)
      return withFlagsOf(record, reproduceCommand(asked, seed, null, null, bug, kafka), complete);
    const plan = this.#saved.has(runKey(record))
      ? join(runFolder(directory, name, seed), planName)
      : null;
    return withFlagsOf(
      record,
      reproduceCommand(asked, seed, plan, outputDir, bug, kafka),
      complete,
    );
  };

  readonly commandFor: CommandFor = (record, command) => {
    const { scenario } = this.#selections.find(
      ({ scenario }) => scenario.name === record.scenario,
    )!;
    return scenarioCommand(command, scenario.asked, this.#settings);
  };
}

/** By scenario, as they were named, then by seed. */
export function inOrder(records: readonly RunRecord[], scenarios: readonly string[]): RunRecord[] {
  const order = new Map(scenarios.map((name, index) => [name, index]));
  return records.toSorted(
    (a, b) => order.get(a.scenario)! - order.get(b.scenario)! || compareSeeds(a.seed, b.seed),
  );
}
