import { counted, grouped } from '../../src/report/format.ts';
import type { ShrunkFailure } from './findings.ts';
import { median } from './median.ts';
import { mostRuns } from './shrunk.ts';

/** The section of the catalogue about minimized failures. */
export function shrunkSection(shrunk: readonly ShrunkFailure[]): string {
  if (shrunk.length === 0) return '';
  const faults = median(shrunk.map((one) => one.faults.after));
  const seconds = median(shrunk.map(({ wallMs }) => wallMs / 1000));
  return `
## Minimized failures

One failure of each of these went through \`ordeal shrink\`, with a limit of ${mostRuns} plans.
The median result has
${counted(faults, 'fault')} and took ${seconds.toFixed(0)} s.

| failure | violated | faults | records | plans tried | seconds | replay |
|---|---|---|---|---|---|---|
${shrunk.map(row).join('')}`;
}

function row({ id, property, faults, records, runs, wallMs, again }: ShrunkFailure): string {
  const left = records.after === null ? 'all' : grouped(records.after);
  const cells = [
    id,
    `\`${property}\``,
    `${faults.before} → ${faults.after}`,
    `${grouped(records.before)} → ${left}`,
    String(runs),
    (wallMs / 1000).toFixed(0),
    `\`${again}\``,
  ];
  return `| ${cells.join(' | ')} |\n`;
}
