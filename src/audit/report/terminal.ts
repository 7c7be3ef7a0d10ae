/** An audit in the terminal. */
import { counted, table } from '../../report/format.ts';
import { printable } from '../../report/printable.ts';
import type { AuditResult, Step } from './result.ts';
import {
  breachesOf,
  cellAt,
  cellText,
  cellTitle,
  legend,
  notesOf,
  remedyText,
  summaryText,
} from './words.ts';

/** Longer lists are complete in the JSON and HTML files. */
const mostLines = 60;

export function stepLine(step: Step): string {
  if (step.is === 'remedied')
    return `${step.cell.guarantee}:${step.cell.fault}: ${remedyText(step.cell)}\n`;
  const broken = step.broken.length === 0 ? 'none' : step.broken.join(', ');
  return `${step.fault}: ${counted(step.trials, 'trial')}; broken: ${broken}\n`;
}

/** The matrix comes last, where it stays on the screen. Faults are its rows, to fit 100 columns. */
export function auditText(result: AuditResult): string {
  const notes = notesOf(result).map(({ title, lines }) => {
    const more =
      lines.length > mostLines ? [`and ${lines.length - mostLines} more in audit.json`] : [];
    return section(title, [...lines.slice(0, mostLines), ...more]);
  });
  const breaches = breachesOf(result).map((cell) =>
    section(`✗ ${cellTitle(result, cell)}: breaks in ${counted(cell.trials, 'trial')}`, [
      `when ${cell.situation}`,
      cell.message,
      remedyText(cell),
      `replay: ${cell.replay}`,
    ]),
  );
  const rows = result.faults.map((fault) => [
    fault.id,
    ...result.guarantees.map(({ id }) => cellText(cellAt(result, id, fault.id))),
  ]);
  const matrix = table(['fault', ...result.guarantees.map(({ id }) => id)], rows);
  return `${[...notes, ...breaches, matrix, `${legend}\n${summaryText(result)}`].join('\n\n')}\n`;
}

const section = (title: string, lines: readonly string[]): string =>
  [title, ...lines.map((line) => `  ${printable(line)}`)].join('\n');
