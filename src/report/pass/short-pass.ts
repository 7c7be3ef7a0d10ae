/**
 * The end of a sweep that passed: what was checked, what needs attention, and the next command.
 * What needs no action is left to `--coverage`, the verbose reporter and the JSON.
 */

import type { Warning } from '../../services/checks/warnings.ts';
import { rounds } from '../../services/faults/table.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { anomalyCount } from '../anomalies.ts';
import { checkedOf } from '../checked.ts';
import { hasSuspicions, leftOutLines } from '../checked-note.ts';
import { effectCoverage } from '../effects.ts';
import { counted, grouped } from '../format.ts';
import { printable } from '../printable.ts';
import { type CommandFor, groupByScenario, type SweepEnd } from '../reporter.ts';
import { standInLines, warningLines } from '../services.ts';
import { snapshotNotices } from '../snapshots.ts';
import { subjectsInWords } from './subjects.ts';

/** These rules allow a record to go unprocessed, which its owner may not have intended. */
export const allowedLosses: ReadonlySet<string> = new Set([
  'lost-by-setting',
  'lost-at-most-once',
  'dead-lettered',
  'handled-otherwise',
  'relaxed-for-machine',
  'delivery-limit-reached',
  'before-first-start',
  'skipped-by-seek',
  'skipped-unacknowledged',
  'removed-before-delivery',
]);

const needsAttention = (warning: Warning): boolean =>
  warning.class !== 'allowed' || allowedLosses.has(warning.rule);

export function shortPass(end: SweepEnd, commandFor: CommandFor | undefined): string {
  const checked = checkedOf(end);
  const where = groupByScenario(end.records).size > 1 ? ' in at least one scenario' : '';
  const attention = attentionLines(end).map((line) => `  ${line}\n`);
  const next = commandFor && nextCommand(end.records, commandFor);
  const anomalies = anomalyCount(checked, end.records, (one) => !needsAttention(one));
  const noun = anomalies === 1 ? 'anomaly' : 'anomalies';
  const counts = anomalies === 0 ? '' : `${grouped(anomalies)} allowed or excused ${noun}, `;
  return (
    `checked${where}: ${subjectsInWords(checked)}\n` +
    `needs attention:${attention.length === 0 ? ' nothing' : ''}\n${attention.join('')}` +
    (next ? `next: ${next}\n` : '') +
    `details: add --coverage to list ${counts}the faults and the guarantees that were not checked\n`
  );
}

function attentionLines(end: SweepEnd): string[] {
  const { records } = end;
  const suspected = records.filter(hasSuspicions).length;
  const text =
    warningLines(records, needsAttention) + standInLines(records) + leftOutLines(records);
  const untried = [...groupByScenario(records)].flatMap(([name, runs]) => {
    const { covered, cells } = effectCoverage(runs);
    return covered < cells
      ? `${printable(name)} met only ${covered} of the ${cells} faults that apply to its services`
      : [];
  });
  return [
    ...(suspected > 0 ? [`the suspicions of ${counted(suspected, 'trial')}, shown above`] : []),
    ...text.split('\n').slice(0, -1),
    ...[...snapshotNotices(end).values()].flat(),
    ...untried,
  ];
}

/** Prefers a scenario whose services have untried faults. Null if there are only regressions. */
function nextCommand(records: readonly RunRecord[], commandFor: CommandFor): string | null {
  const sweeps = [...groupByScenario(records).values()]
    .filter(([first]) => first!.regression === undefined)
    .map((runs) => ({ runs, ...effectCoverage(runs) }));
  const open = sweeps.find(({ covered, cells }) => covered < cells);
  const { runs } = open ?? sweeps[0] ?? {};
  if (runs === undefined) return null;
  if (open?.remedy === 'explore') return commandFor(runs[0]!, 'explore');
  const seeds =
    runs.length < rounds.length || open?.remedy === 'seeds' ? rounds.length : 10 * runs.length;
  return `${commandFor(runs[0]!, 'run')} --runs ${seeds}`;
}
