/** SQL transactions that overlap in a story are shown side by side, each in its own lane. */
import type { ServiceStep } from '../../kafka-services/steps.ts';
import { printable } from '../printable.ts';
import { relationOf, siteInWords, withoutSite } from './service-words.ts';

const [totalColumns, leastColumns] = [96, 28];

/** The title of the step's transaction; empty for any other step. */
export function laneOf(step: ServiceStep): string {
  if ((step.did !== 'sql' && step.did !== 'sql-commit') || step.transaction === undefined)
    return '';
  return `transaction ${step.transaction} of ${step.machine}`;
}

/** The titles of the transactions that overlap another one. */
export function lanesOf(steps: readonly ServiceStep[]): string[] {
  const all = [...Map.groupBy(steps, laneOf)].filter(([title]) => title !== '');
  const startsBeforeEnd = (a: ServiceStep[], b: ServiceStep[]): boolean =>
    a[0]!.atUs < b.at(-1)!.atUs;
  return all
    .filter(([, a]) =>
      all.some(([, b]) => a !== b && startsBeforeEnd(a, b) && startsBeforeEnd(b, a)),
    )
    .map(([title]) => title);
}

/** The title of the lane already names the machine. */
export function laneText(step: ServiceStep): string {
  const text = (withoutSite(step) + relationOf(step))
    .slice(step.machine.length + 1)
    .replace(/^runs /, '');
  return step.site ? `${text} (${siteInWords(step.site)})` : text;
}

/** One row of the lanes, with each cell wrapped. */
export function laneLines(cells: readonly string[]): string[] {
  const width = Math.max(leastColumns, Math.floor(totalColumns / cells.length) - 3);
  const line = new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S{${width}}`, 'gu');
  const wrapped = cells.map((text) => printable(text).match(line) ?? []);
  return Array.from({ length: Math.max(...wrapped.map(({ length }) => length)) }, (_, at) =>
    wrapped
      .map((lines) => `| ${(lines[at] ?? '').padEnd(width)} `)
      .join('')
      .trimEnd(),
  );
}
