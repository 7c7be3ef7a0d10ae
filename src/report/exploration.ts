/** The result of `ordeal explore` for the terminal. */
import { type Cell, type Column, columns } from '../services/explore/experiments.ts';
import type { Outcome, Row } from '../services/explore/table.ts';
import { counted, table } from './format.ts';

export interface ExplorationReport {
  readonly scenario: string;
  readonly seed: string;
  /** Set if the scenario has `cluster: false`. */
  readonly cluster?: false | undefined;
  readonly rows: readonly Row[];
  readonly trials: number;
  readonly pairs: number;
  readonly problems: readonly string[];
  /** The first trial of each distinct failure. */
  readonly failures: readonly { property: string; faults: string; reproduce: string }[];
}

export const symbols: Readonly<Record<Outcome, string>> = {
  held: '✓',
  broke: '✗',
  'broke in a pair': '✗✗',
  inconclusive: '?',
  'not reached': '○',
  'not run': '·',
};

export const legend = Object.entries(symbols)
  .map(([outcome, symbol]) => `${symbol} ${outcome}`)
  .join('   ');

export const columnsOf = ({ cluster }: ExplorationReport): Column[] =>
  columns.filter((column) => cluster !== false || column !== 'rebalance');

export const placeOf = ({ source, service }: Pick<Row, 'source' | 'service'>): string =>
  source === null ? `${service} (no line)` : `${source.path}:${source.line}`;

export const cellsInWords = (cells: readonly Cell[]): string =>
  cells
    .map(({ at, column }) => `${column} at ${at.point.operation} (${placeOf(at)})`)
    .join(', then ') || 'no fault';

export function inSourceOrder(rows: readonly Row[]): Row[] {
  const keyOf = ({ service, source }: Row): string =>
    `${service} ${source?.path} ${String(source?.line).padStart(9)}`;
  return rows.toSorted((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
}

export const summaryOf = ({ rows, trials, pairs, failures }: ExplorationReport): string =>
  `${counted(rows.length, 'fault point')}, ${counted(trials, 'trial')} (${counted(pairs, 'pair')}), ` +
  counted(failures.length, 'distinct failure');

export function explorationTable(report: ExplorationReport): string {
  // Each column's name takes two lines, which keeps the table within a terminal.
  const names = (part: number): string[] =>
    columnsOf(report).map((one) => one.split('-').at(part) ?? '');
  const rows = inSourceOrder(report.rows).map((row) => [
    placeOf(row),
    row.point.operation,
    ...columnsOf(report).map((column) => (row.cells[column] ? symbols[row.cells[column]] : '')),
  ]);
  const [top, rule, second, ...others] = table(
    ['', '', ...names(-2)],
    [['line', 'effect', ...names(-1)], ...rows],
  ).split('\n');
  const lines = rows.length === 0 ? [] : [top, second, rule, ...others, legend, ''];
  return ['', ...lines, summaryOf(report), ...report.problems.map((one) => `? ${one}`), ''].join(
    '\n',
  );
}
