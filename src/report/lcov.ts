/** The coverage of the services' own files, in the lcov tracefile format. */
import type { CoverageSum } from '../harness/search/coverage/tally.ts';

interface Counter {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly what: string;
  readonly times: number;
}

/** Empty if no trial loaded a file of the user. */
export function lcovFile(coverage: CoverageSum | null): Record<string, string> {
  if (coverage === null) return {};
  const statements = countersOf(coverage, 'statement');
  const branches = countersOf(coverage, 'branch');
  const records = [...new Set(statements.map(({ file }) => file))].sort().flatMap((file) => {
    // The first statement of a line tells how often the line ran.
    const lines = statements
      .filter((one) => one.file === file)
      .filter(({ line }, at, all) => all[at - 1]?.line !== line);
    const arms = branches.filter((one) => one.file === file);
    return [
      `SF:${file}`,
      ...arms.map(({ line, column, what, times }) => `BRDA:${line},${column},${what},${times}`),
      ...totals('BR', arms),
      ...lines.map(({ line, times }) => `DA:${line},${times}`),
      ...totals('L', lines),
      'end_of_record',
    ];
  });
  return records.length === 0 ? {} : { 'lcov.info': `${records.join('\n')}\n` };
}

const totals = (prefix: string, all: readonly Counter[]): string[] => [
  `${prefix}F:${all.length}`,
  `${prefix}H:${all.filter(({ times }) => times > 0).length}`,
];

function countersOf({ sorts }: CoverageSum, wanted: string): Counter[] {
  const { reached = [], missing = [] } = sorts.find(({ sort }) => sort === wanted) ?? {};
  return [...reached, ...missing.map(({ name }) => ({ name, times: 0 }))]
    .flatMap(({ name, times }) => {
      const [, file, line, column, what = ''] = /^(.+):(\d+):(\d+) (\w+)$/.exec(name) ?? [];
      return file ? [{ file, line: Number(line), column: Number(column), what, times }] : [];
    })
    .sort((a, b) => a.line - b.line || a.column - b.column || Number(a.what) - Number(b.what));
}
