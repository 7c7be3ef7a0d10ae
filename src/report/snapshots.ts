/** Says that a passing sweep has not tested what only real starts of a JVM can show. */

import type { TrialResult } from '../trial/run/result.ts';
import { printable } from './printable.ts';
import { groupByScenario } from './reporter.ts';

export const snapshotLines = (records: readonly TrialResult[]): string =>
  [...groupByScenario(records)]
    .filter(([, runs]) => runs.every(({ snapshots, verdict }) => snapshots && verdict === 'pass'))
    .map(
      ([scenario]) =>
        `Each start in ${printable(scenario)} came from a snapshot, so no id or time that a start-up takes was tested.\n` +
        '  To test them, run with --runs 10, or set snapshots: false.\n\n',
    )
    .join('');
