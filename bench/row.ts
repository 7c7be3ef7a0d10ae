/** One line of the table: a number, and what it is to be at least (at most, for memory). */
export interface BenchRow {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  readonly target?: number;
  /** True when less is better. */
  readonly atMost?: boolean;
}

/** The highest of several rounds: whoever else uses the machine can only make a round slower. */
export async function bestOf(rounds: number, round: () => Promise<number>): Promise<number> {
  let best = 0;
  for (let i = 0; i < rounds; i++) best = Math.max(best, await round());
  return best;
}

export function print(title: string, rows: readonly BenchRow[]): void {
  console.log(`\n${title}`);
  const names = Math.max(...rows.map((row) => row.name.length));
  for (const row of rows) {
    const value = shown(row.value).padStart(12);
    console.log(`  ${row.name.padEnd(names)} ${value} ${row.unit}${verdict(row)}`);
  }
}

function verdict({ value, target, atMost }: BenchRow): string {
  if (target === undefined) return '';
  const reached = atMost === true ? value <= target : value >= target;
  const bound = atMost === true ? 'at most' : 'at least';
  return `   (target: ${bound} ${shown(target)}, ${reached ? 'reached' : 'not reached'})`;
}

/** Three significant digits or more, thousands apart. */
function shown(value: number): string {
  const digits = value >= 100 ? 0 : value >= 10 ? 1 : 2;
  const [whole, fraction] = value.toFixed(digits).split('.') as [string, string?];
  const grouped = whole.replace(/\B(?=(\d{3})+$)/g, ' ');
  return fraction === undefined ? grouped : `${grouped}.${fraction}`;
}
