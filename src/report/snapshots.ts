/** Says that a passing sweep has not tested what only real starts of a JVM can show. */

import type { TrialResult } from '../trial/run/result.ts';
import { printable } from './printable.ts';
import { groupByScenario } from './reporter.ts';

/** The lines of the notice, for each scenario whose trials all passed with snapshots. */
export const snapshotNotices = (records: readonly TrialResult[]): Map<string, string[]> =>
  new Map(
    [...groupByScenario(records)]
      .filter(([, runs]) => runs.every(({ snapshots, verdict }) => snapshots && verdict === 'pass'))
      .map(([scenario]) => [
        scenario,
        [
          `Each start in ${printable(scenario)} came from a snapshot, so ids and timestamps from a start-up were not tested.`,
          'To test them, set snapshots: false, or leave that field out and run with --runs 10.',
        ],
      ]),
  );

export const snapshotLines = (records: readonly TrialResult[]): string =>
  [...snapshotNotices(records).values()].map((lines) => `${lines.join('\n  ')}\n\n`).join('');
