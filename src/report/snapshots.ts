/** Says that a passing sweep has not tested what only real starts of a JVM can show. */

import type { TrialResult } from '../trial/run/result.ts';
import { printable } from './printable.ts';
import { groupByScenario, type SweepEnd, type SweepProblem } from './reporter.ts';

/** A regression tests one saved plan, so it is not meant to cover real starts. */
const lacksRealStarts = ({ snapshots, verdict, regression }: TrialResult): boolean =>
  snapshots === true && verdict === 'pass' && regression === undefined;

/** The scenarios that only restored snapshots, and neither ask for that nor allow gaps. */
export const missingRealStarts = (records: readonly TrialResult[]): SweepProblem[] =>
  [...groupByScenario(records)]
    .filter(([, runs]) =>
      runs.every((one) => lacksRealStarts(one) && one.gaps && !one.asksForSnapshots),
    )
    .map(([name]) => ({
      kind: 'incomplete',
      message: `each seed of ${name} ran with snapshots, which do not test the ids and timestamps of a start-up. Run ten seeds, or set snapshots: false. To accept that instead, set snapshots: true`,
    }));

/** The lines of the notice, by scenario. For a shard, only the merged report can decide. */
export const snapshotNotices = ({ records, isShard }: SweepEnd): Map<string, string[]> =>
  new Map(
    [...groupByScenario(isShard ? [] : records)]
      .filter(([, runs]) => runs.every(lacksRealStarts))
      .map(([scenario]) => [
        scenario,
        [
          `Each seed of ${printable(scenario)} ran with snapshots, which do not test the ids and timestamps of a start-up.`,
          'To test them, run with --runs 10 and without a snapshots field, or set snapshots: false (in the plan, if it is saved).',
        ],
      ]),
  );

export const snapshotLines = (end: SweepEnd): string =>
  [...snapshotNotices(end).values()].map((lines) => `${lines.join('\n  ')}\n\n`).join('');
