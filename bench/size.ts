import { runTrial } from '../src/sweep/trial/steps.ts';
import { scenario } from '../src/trial/scenario/validate.ts';
import { costOf } from './cost.ts';
import type { BenchRow } from './row.ts';

/** Ten partitions per broker, the default workload, one crash, and about 45 virtual seconds. */
export const clusterOf = (brokers: number, partitions = 10 * brokers) =>
  scenario({
    name: 'size',
    description: 'One broker of a cluster of any size crashes.',
    cluster: { brokers },
    topics: [{ name: 'orders', partitions, configs: { 'min.insync.replicas': '2' } }],
    phases: { chaosMs: 30_500 },
    faults: { script: [{ kind: 'crash', atMs: 2_000, target: 'b2', durationMs: 5_000 }] },
  });

interface Cost {
  readonly cpuS: number;
  readonly wallS: number;
  readonly events: number;
  readonly virtualMs: number;
}

async function costOfTrials(brokers: number, seeds: number): Promise<Cost> {
  const total = { events: 0, virtualMs: 0 };
  const cost = await costOf(async () => {
    for (let seed = 1; seed <= seeds; seed++) {
      const { result } = await runTrial(clusterOf(brokers), String(seed));
      if (result.verdict !== 'pass') throw new Error(`${brokers} brokers: ${result.verdict}`);
      total.events += result.events;
      total.virtualMs += result.virtualMs;
    }
  });
  return { ...cost, ...total };
}

const perEventUs = ({ cpuS, events }: Cost): number => (cpuS * 1e6) / events;

/**
 * The largest cluster runs first, as the only trial of a new process would. The costs per event are
 * measured after it, when the engine has compiled the code. CPU time includes its helper threads.
 */
export async function benchSize(share: number): Promise<BenchRow[]> {
  const sizes = share < 1 ? [3, 5] : [3, 10, 30, 100];
  const largest = sizes.at(-1)!;
  const first = await costOfTrials(largest, 1);
  const peakMb = process.resourceUsage().maxRSS / 1_000;
  const name = `${largest} brokers, ${Math.round(first.virtualMs / 1000)} virtual s`;
  const rows: BenchRow[] = [
    { name, value: first.wallS, unit: 's', target: 10, atMost: true },
    { name, value: first.cpuS, unit: 'CPU s' },
    { name, value: first.events, unit: 'events' },
    { name: `${name}: peak memory`, value: peakMb, unit: 'MB', target: 700, atMost: true },
  ];
  const costs: number[] = [];
  for (const brokers of sizes) {
    const value = perEventUs(await costOfTrials(brokers, Math.ceil((share * 30) / brokers)));
    costs.push(value);
    rows.push({ name: `${brokers} brokers`, value, unit: 'CPU µs per event' });
  }
  const value = costs.at(-1)! / costs[0]!;
  const ratio = `cost per event, ${largest} brokers to 3`;
  return [...rows, { name: ratio, value, unit: '×', target: 1.3, atMost: true }];
}
