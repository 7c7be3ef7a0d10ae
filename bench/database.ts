/** What a service with a database costs: the NestJS example with TypeORM and PostgreSQL. */
import outbox from '../examples/nest-orders/outbox.ts';
import { imageOf, install } from '../src/dependencies/postgres/engine/image.ts';
import { startPglite } from '../src/dependencies/postgres/engine/pglite.ts';
import { trial } from '../src/index.ts';
import { costOf, median } from './cost.ts';
import type { BenchRow } from './row.ts';

export async function benchDatabase(seeds: number): Promise<BenchRow[]> {
  const [trials, starts]: [number[], number[]] = [[], []];
  for (let seed = 0; seed <= seeds; seed++) {
    const { cpuS } = await costOf(async () => {
      const { result } = await trial(outbox, { seed });
      if (result.verdict !== 'pass') throw new Error(`seed ${seed}: ${result.verdict}`);
    });
    trials.push(cpuS);
  }
  const peakMb = process.resourceUsage().maxRSS / 1024;
  const image = await imageOf({ name: '', scripts: [], invariants: [] }, []);
  for (let round = 0; round < seeds; round++) {
    const world = { nowMs: Date.now, fillRandom(): void {}, log(): void {} };
    const start = async () =>
      (await startPglite({ ...world, prepare: (fs) => install(fs, image) })).dispose();
    starts.push((await costOf(start)).cpuS);
  }
  const unit = 's of CPU';
  return [
    { name: 'first trial', value: trials[0]!, unit },
    {
      name: 'later trials, median',
      value: median(trials.slice(1)),
      unit,
      target: 12,
      atMost: true,
    },
    { name: 'peak memory', value: peakMb, unit: 'MB', target: 700, atMost: true },
    { name: 'start of PostgreSQL, median', value: median(starts), unit, target: 0.5, atMost: true },
  ];
}
