/** What a service with a database costs: the NestJS example with TypeORM and PostgreSQL. */
import outbox from '../examples/nest-orders/outbox.ts';
import { race } from '../examples/sql-races/race.ts';
import { imageOf, install } from '../src/dependencies/postgres/engine/image.ts';
import { startEngine } from '../src/dependencies/postgres/pglite/postmaster.ts';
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
  const image = await imageOf({ scripts: [], listed: [] });
  for (let round = 0; round < seeds; round++) {
    const world = {
      nowMs: Date.now,
      monotonicUs: () => 0,
      maxConnections: 100,
      fillRandom(): void {},
      log(): void {},
    };
    const start = async () =>
      (
        await startEngine({ ...world, prepare: (fs) => install(fs, image) })
      ).kernel.memory.dispose();
    starts.push((await costOf(start)).cpuS);
  }
  const unit = 's of CPU';
  const [usual, tenfold] = [await recordCostMs(8), await recordCostMs(80)];
  return [
    { name: 'a watched row, 8 per second', value: usual, unit: 'ms of CPU' },
    { name: 'a watched row, 80 per second', value: tenfold, unit: 'ms of CPU' },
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

/** The CPU time of a warm trial with a flow and an invariant, divided by its records. */
export async function recordCostMs(perSecond: number): Promise<number> {
  const given = race('lost-update', false);
  const loaded = { ...given, faults: {}, load: [{ ...given.load[0]!, perSecond }] };
  const { history } = await trial(loaded, { seed: 1 });
  const commits = history.observed.of('sql').filter(({ step }) => step === 'commit');
  const { cpuS } = await costOf(async () => void (await trial(loaded, { seed: 1 })));
  return (cpuS * 1000) / commits.length;
}
