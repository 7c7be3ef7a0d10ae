import reference from '../scenarios/reference.ts';
import { type GroupProtocol, groupSchema, protocols } from '../src/kafka-suite/config/group.ts';
import { runTrial } from '../src/sweep/trial/steps.ts';
import type { Scenario } from '../src/trial/scenario/scenario.ts';
import type { BenchRow } from './row.ts';

/**
 * The reference scenario, one trial after another in this process, as a sweep runs them. The first
 * trials are slower, since the engine has yet to compile the code: they are left out of the speed
 * (but not of the memory), and told beside it.
 */
const warmUpTrials = 2;

export async function benchReference(seeds: number): Promise<BenchRow[]> {
  const first = newSpan();
  const rest = newSpan();
  let peakBytes = 0;
  let quarterBytes = 0;
  for (let seed = 1; seed <= seeds + warmUpTrials; seed++) {
    await runInto(seed <= warmUpTrials ? first : rest, reference, seed);
    const { rss } = process.memoryUsage();
    if (seed * 4 <= seeds) quarterBytes = Math.max(quarterBytes, rss);
    peakBytes = Math.max(peakBytes, rss);
  }
  const name = `reference, ${seeds} seeds`;
  const speed = 'virtual s per wall s';
  const megabyte = 1_000_000;
  const rows: BenchRow[] = [
    { name, value: rest.virtualMs / rest.wallMs, unit: speed, target: 500 },
    {
      name: `reference, the first ${warmUpTrials} seeds`,
      value: first.virtualMs / first.wallMs,
      unit: speed,
    },
    { name, value: (rest.events * 1000) / rest.wallMs, unit: 'events/s' },
    { name, value: (rest.events * 1000) / rest.virtualMs, unit: 'events per virtual s' },
    {
      name: `${name}: peak memory`,
      value: peakBytes / megabyte,
      unit: 'MB',
      target: 400,
      atMost: true,
    },
  ];
  if (quarterBytes === 0) return rows;
  const value = quarterBytes / megabyte;
  return [...rows, { name: `${name}: peak of the first quarter`, value, unit: 'MB' }];
}

/** The same seeds in turn, so that what the machine does meanwhile meets all alike. */
export async function benchGrouped(seeds: number): Promise<BenchRow[]> {
  const inGroup = (protocol: GroupProtocol): Scenario => {
    const { workload } = reference;
    const group = { name: 'readers', protocol, members: workload.consumers, commits: 'auto' };
    return {
      ...reference,
      workload: { ...workload, consumers: 0, groups: [groupSchema.parse(group)] },
    };
  };
  const all = [reference, ...protocols.map(inGroup)].map((one) => ({ one, span: newSpan() }));
  for (let seed = 1; seed <= seeds + warmUpTrials; seed++) {
    for (const { one, span } of all)
      await runInto(seed > warmUpTrials ? span : newSpan(), one, seed);
  }
  const [plain, ...grouped] = all.map(({ span }) => span.virtualMs / span.wallMs);
  return grouped.map((speed, at) => ({
    name: `speed in a ${protocols[at]} group, ${seeds} seeds`,
    value: speed / plain!,
    unit: '×',
    target: 0.9,
  }));
}

async function runInto(span: Span, scenario: Scenario, seed: number): Promise<void> {
  const start = performance.now();
  const { result } = await runTrial(scenario, String(seed));
  span.wallMs += performance.now() - start;
  span.virtualMs += result.virtualMs;
  span.events += result.events;
}

interface Span {
  virtualMs: number;
  wallMs: number;
  events: number;
}

const newSpan = (): Span => ({ virtualMs: 0, wallMs: 0, events: 0 });
