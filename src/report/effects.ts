/** What a sweep covered: which effects met which faults, and how often services recovered. */

import { isPair } from '../services/faults/actions.ts';
import { rounds } from '../services/faults/table.ts';
import type { TrialResult } from '../trial/run/result.ts';
import { printable } from './printable.ts';
import { groupByScenario } from './reporter.ts';

const mostLines = 30;

interface EffectRow {
  readonly name: string;
  readonly cells: number;
  readonly applicable: readonly string[];
  readonly missing: readonly string[];
  readonly isSampled: boolean;
}

export interface EffectCoverage {
  /** The effects that lack the most faults come first. */
  readonly rows: readonly EffectRow[];
  /** The pairs of an effect and a fault that applies to it. */
  readonly cells: number;
  readonly covered: number;
  /** What would cover the other pairs. */
  readonly remedy: keyof typeof advice;
}

const advice = {
  clock: 'use the virtual clock',
  seeds: `run with --runs ${rounds.length}`,
  explore: 'run `ordeal explore`',
};

/** For the runs of one scenario. */
export function effectCoverage(runs: readonly TrialResult[]): EffectCoverage {
  const all = runs.flatMap(({ effects = [] }) => effects);
  const rows = [
    ...Map.groupBy(
      all,
      ({ service, operation, place }) => `${service}: ${operation}${place ? ` ${place}` : ''}`,
    ),
  ]
    .map(([name, same]) => {
      const met = new Set(same.flatMap(({ faults }) => faults));
      const applicable = [...new Set(same.flatMap((one) => one.applicable ?? one.faults))];
      const missing = applicable.filter((one) => !met.has(one));
      const isSampled = same.every((one) => one.isSampled);
      return { name: printable(name), cells: applicable.length, applicable, missing, isSampled };
    })
    .sort((a, b) => b.missing.length - a.missing.length || (a.name < b.name ? -1 : 1));
  const cells = rows.reduce((sum, row) => sum + row.cells, 0);
  const covered = rows.reduce((sum, { missing }) => sum - missing.length, cells);
  return { rows, cells, covered, remedy: remedyFor(runs) };
}

export function effectLines(records: readonly TrialResult[]): string {
  const blocks = [...groupByScenario(records)].map(([scenario, runs]) => {
    const all = runs.flatMap(({ effects = [] }) => effects);
    const hasPassed = runs.every(({ verdict }) => verdict === 'pass');
    // A failure can end the faults of its seed, so a whole sweep says what is still untested.
    if (all.length === 0 || (!hasPassed && lacksSeeds(runs))) return '';
    const { rows, cells, covered, remedy } = effectCoverage(runs);
    const open = rows.filter(({ missing }) => missing.length > 0);
    if (!hasPassed && open.length === 0) return '';
    const shown = open.slice(0, mostLines);
    const width = Math.max(...shown.map(({ name }) => name.length));
    const lines = shown.map(
      (row) =>
        `  ${row.name.padEnd(width)}  ${row.missing.length === row.cells ? 'met no fault' : `did not meet ${row.missing.join(', ')}`}\n`,
    );
    if (open.length > mostLines) lines.push(`  and ${open.length - mostLines} more\n`);
    if (open.length > 0)
      lines.push(`  To cover the rest, ${hasPassed ? advice[remedy] : 'fix the failures'}.\n`);
    const pairs = rows.flatMap(({ applicable }) => applicable).filter(isPair).length;
    const unmet = rows.flatMap(({ missing }) => missing).filter(isPair).length;
    if (pairs > unmet)
      lines.push(`two faults at once: ${pairs - unmet} of ${pairs} combinations\n`);
    const reads = rows.filter(({ isSampled }) => isSampled);
    const met = reads.filter((row) => row.cells > 0).length;
    if (reads.length > 0)
      lines.push(
        `reads at start-up: ${met} of ${reads.length} met a fault. The first ${rounds.length} seeds only sample them\n`,
      );
    lines.push(recoveryLine(runs));
    const head = `faults aimed at the effects of ${scenario}: ${covered} of ${cells} pairs of an effect and a fault`;
    return cells === 0 ? '' : `${head}\n${lines.join('')}\n`;
  });
  return blocks.join('');
}

function recoveryLine(runs: readonly TrialResult[]): string {
  const all = runs.flatMap(({ recoveries }) => recoveries ?? []);
  const count = all.reduce((sum, one) => sum + one.count, 0);
  const seconds = Math.ceil(all.reduce((most, one) => Math.max(most, one.longestMs), 0) / 1_000);
  return count === 0
    ? ''
    : `recoveries without help: ${count}, after a wait of at most ${seconds} s\n`;
}

const lacksSeeds = (runs: readonly TrialResult[]): boolean =>
  rounds.some((_, at) => !runs.some(({ seed }) => seed === String(at + 1)));

function remedyFor(runs: readonly TrialResult[]): EffectCoverage['remedy'] {
  if (runs.some(({ realTime }) => realTime) && !lacksSeeds(runs)) return 'clock';
  const takesTurns = runs.some(({ faults }) =>
    faults.some(({ kind }) => kind === 'at-each-effect'),
  );
  return lacksSeeds(runs) && takesTurns ? 'seeds' : 'explore';
}
