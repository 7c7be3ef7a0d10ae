import { runTrial } from '../src/sweep/trial/steps.ts';
import { runOnce } from '../src/trial/once/once.ts';
import { scenario } from '../src/trial/scenario/validate.ts';
import orders from '../templates/scenarios/orders.ts';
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

/** The README's example with another load. It has no fault, so its bug does not show. */
const ordersAt = (perSecond: number, valueBytes: number) => {
  const padding = 'x'.repeat(valueBytes);
  const record = (n: number) => ({ key: `a${n % 8}`, value: { id: `o${n}`, padding } });
  const { name, description, machines, expect } = orders;
  return scenario({
    name,
    description,
    cluster: { brokers: 1 },
    topics: orders.topics.map(({ name }) => ({ name, replicationFactor: 1 })),
    machines,
    expect,
    load: [{ topic: 'orders', perSecond, record }],
    phases: { chaosMs: 30_000 },
    faults: {},
  } as never);
};

/** What the brokers store is the size of all files on their disks when the trial ends. */
async function costOfLoad(perSecond: number, valueBytes: number) {
  const start = { scenario: ordersAt(perSecond, valueBytes), seed: '1', options: {} };
  const found = { inputs: 0, storedMb: 0 };
  const { cpuS } = await costOf(async () => {
    const { trial, experiment, facts } = await runOnce(start);
    // The example handles one record at a time, so it falls behind at 1,000 a second.
    const violation = facts.violations?.find(({ property }) => property !== 'service-keeps-up');
    const problem = violation?.property ?? facts.unfinished;
    if (problem) throw new Error(`${perSecond} records a second: ${problem}`);
    found.inputs = experiment.services!.load.sent(0);
    found.storedMb = trial.world.machines.reduce((sum, { disk }) => sum + disk.usedBytes, 0) / 1e6;
  });
  return { ...found, cpuS };
}

/**
 * One trial at `perSecond`, with about `valueBytes` in each record. The peak is that of this process.
 * A tenth of the load runs afterwards, on compiled code, to show whether the CPU grows linearly.
 */
export async function benchLoad(
  share: number,
  perSecond: number,
  valueBytes: number,
): Promise<BenchRow[]> {
  // Even a small share takes too long.
  if (share < 1) return [];
  const full = await costOfLoad(perSecond, valueBytes);
  const peakMb = (process.resourceUsage().maxRSS * 1_024) / 1e6;
  const tenth = await costOfLoad(perSecond / 10, valueBytes);
  const [beyondMb, atMost] = [peakMb - full.storedMb, true];
  const growth = full.cpuS / full.inputs / (tenth.cpuS / tenth.inputs);
  return [
    { name: `${full.inputs} inputs`, value: full.cpuS, unit: 'CPU s' },
    { name: 'peak memory', value: peakMb, unit: 'MB' },
    { name: 'stored by the brokers', value: full.storedMb, unit: 'MB' },
    { name: 'peak memory beyond that', value: beyondMb, unit: 'MB', target: 1_000, atMost },
    {
      name: 'CPU per input, to a tenth of the load',
      value: growth,
      unit: '×',
      target: 1.3,
      atMost,
    },
  ];
}
