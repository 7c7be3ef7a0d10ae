import { counted, duration, inShort } from './format.ts';
import { outcomeOf, problemsOf } from './outcome.ts';
import { printable } from './printable.ts';
import type { DistinctFailure, Reporter } from './reporter.ts';
import { scenarioRows } from './terminal.ts';

/** The tables of a sweep in Markdown, for the page of a GitHub workflow. */
export function summaryReporter(): Reporter {
  return {
    begin: () => '',
    record: () => '',
    end(end) {
      const { records, failures, wallMs } = end;
      const passed = records.filter(({ verdict }) => verdict === 'pass').length;
      const { header, rows } = scenarioRows(records);
      const heading = `### Ordeal: ${passed} of ${counted(records.length, 'run')} passed`;
      const tables = [markdown(header, rows)];
      if (failures.length > 0) tables.unshift(markdown(failureHeader, failures.map(failureRow)));
      const problems = problemsOf(end).map(({ kind, message }) => [kind, message]);
      if (problems.length > 0) tables.unshift(markdown(['problem', 'details'], problems));
      const outcome = `Outcome: **${outcomeOf(end)}**`;
      return `${heading}, in ${duration(wallMs)}\n\n${outcome}\n\n${tables.join('\n\n')}\n`;
    },
  };
}

const failureHeader = ['failure', 'seeds', 'smallest plan', 'reproduce'];

function failureRow({ status, property, seeds, story, reproduce }: DistinctFailure): string[] {
  return [
    `${status}: ${property}`,
    String(seeds),
    story === null ? 'not shrunk' : inShort(story),
    `\`${reproduce}\``,
  ];
}

function markdown(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => printable(cell).replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(header), line(header.map(() => '---')), ...rows.map(line)].join('\n');
}
