/** What a sweep has reached, as tables for a terminal. */

import type { CoverageSum, Row, SortSum } from '../harness/search/coverage/tally.ts';
import { anomalyTable, exercisedHeader, exercisedRows } from './anomalies.ts';
import type { Checked } from './checked.ts';
import { counted, grouped, table } from './format.ts';

/** Ends with a line feed; one table for each sort that has members, and one of anomalies. */
export function coverageTables({ trials, sorts }: CoverageSum, checked?: Checked): string {
  const told = sorts.filter(({ reached, missing }) => reached.length + missing.length > 0);
  const heading = `coverage of ${counted(trials, 'trial')}`;
  const tables = told.flatMap((sum) => {
    if (sum.sort !== 'risk' || checked === undefined) return sortInTables(sum);
    const rows = exercisedRows(checked);
    const exercised = rows.length === 0 ? undefined : table(exercisedHeader, rows);
    return [sortInTables(sum, exercised), anomalyTable(checked)].filter((text) => text !== '');
  });
  return [heading, ...tables].join('\n\n').concat('\n');
}

function sortInTables(sum: SortSum, ownTable?: string): string {
  const { sort, title, shows, reached, missing, excused } = withLabels(sum);
  const rows = ownTable ?? (sort === 'fault' ? faultTable : plainTable)(title, reached);
  const never = missing.map(({ name, means }) => `  ${name}${means === '' ? '' : `: ${means}`}`);
  const known = reached.length + missing.length + excused.length;
  const parts: string[] = [];
  if (shows === 'all' && reached.length > 0) parts.push(rows);
  else parts.push(`${title}: ${reached.length} of ${known}`);
  if (never.length > 0 && !isOnlyInLcov(sum)) parts.push(`${neverWords(sort)}:`, ...never);
  if (excused.length > 0)
    parts.push('excused:', ...excused.map(({ name, why }) => `  ${name}: ${why}`));
  return parts.join('\n');
}

/** These have too many members to list. */
export const isOnlyInLcov = ({ sort }: SortSum): boolean =>
  sort === 'statement' || sort === 'branch';

/** Replaces property ids by their display names. */
export function withLabels(sum: SortSum): SortSum {
  if (sum.sort !== 'risk') return sum;
  const labelled = <T extends { name: string }>(rows: readonly T[]): T[] =>
    rows.map((row) => ({ ...row, name: row.name }));
  return {
    ...sum,
    reached: labelled(sum.reached),
    missing: labelled(sum.missing),
    excused: labelled(sum.excused),
  };
}

const neverWords = (sort: SortSum['sort']): string =>
  sort === 'risk' ? 'never exercised while guaranteed, so not tested' : 'never reached';

const plainTable = (title: string, rows: readonly Row[]): string =>
  table(
    [title, 'times', 'trials'],
    rows.map(({ name, times, trials }) => [name, grouped(times), grouped(trials)]),
  );

const outcomes = ['affected', 'missed', 'skipped'] as const;

/** `crash on controller: affected` and the like, a row for each kind and target. */
function faultTable(title: string, rows: readonly Row[]): string {
  const byPair = new Map<string, Map<string, Row>>();
  for (const row of rows) {
    const [pair, outcome] = row.name.split(': ') as [string, string];
    const ofPair = byPair.get(pair) ?? new Map<string, Row>();
    byPair.set(pair, ofPair);
    ofPair.set(outcome, row);
  }
  const timesOf = (row: Row | undefined): string => grouped(row?.times ?? 0);
  return table(
    [title, 'took effect', 'no effect', 'skipped', 'trials affected'],
    [...byPair].map(([pair, ofPair]) => [
      pair,
      ...outcomes.map((outcome) => timesOf(ofPair.get(outcome))),
      grouped(ofPair.get('affected')?.trials ?? 0),
    ]),
  );
}
