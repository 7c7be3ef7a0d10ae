/** Says that a passing sweep has not tested what only real starts of a JVM can show. */

import type { TrialResult } from '../trial/run/result.ts';
import { printable } from './printable.ts';
import { groupByScenario } from './reporter.ts';

export const snapshotLines = (records: readonly TrialResult[]): string =>
  [...groupByScenario(records)]
    .filter(([, runs]) => runs.every(({ snapshots, verdict }) => snapshots && verdict === 'pass'))
    .map(
      ([scenario]) =>
        `Each start in ${printable(scenario)} came from a snapshot, so ids and timestamps from a start-up were not tested.\n` +
        '  To test them, set snapshots: false, or leave that field out and run with --runs 10.\n\n',
    )
    .join('');
