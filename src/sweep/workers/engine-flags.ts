/** How a process that runs many trials is started. */
import { runtime } from '../self.ts';

const collector = '__ordealCollectGarbage';
/**
 * By default V8 lets the heap grow fourfold between full collections. With 30 % alone, a small heap
 * would be collected several times in each trial. Unused shapes stay for one collection: with none,
 * V8 optimizes the cluster's code again after each trial.
 *
 * By default V8 also optimizes much of PostgreSQL during a worker's first trial, which doubles that
 * trial's cost. With the larger budget, it optimizes only what a long sweep keeps using.
 */
const flags = [
  '--heap-growing-percent=30',
  '--initial-old-space-size=160',
  '--retain-maps-for-n-gc=1',
  '--wasm-tiering-budget=1000000000',
  `--expose-gc-as=${collector}`,
];
const largeBytes = 256 * 1_048_576;

/** The shapes of an ended service hold its whole trial for one more collection. */
export function freeLargeTrials(): void {
  const collect = (globalThis as { [collector]?: () => void })[collector];
  if (collect === undefined) return;
  const { heapUsed, external } = process.memoryUsage();
  if (heapUsed + external >= largeBytes) collect();
}

/** Returns false where the runtime was not started with a way to do it. */
export function collectGarbage(): boolean {
  const given = globalThis as { [collector]?: () => void; Bun?: { gc(now: boolean): void } };
  const collect = given[collector] ?? (given.Bun && (() => given.Bun!.gc(true)));
  collect?.();
  return collect !== undefined;
}

/** Options for `fork`. The user's own flags come last, so they win. */
export function engineFlags(): { execArgv?: string[]; env?: Record<string, string | undefined> } {
  if (runtime === 'bun') return {};
  if (runtime === 'node') return { execArgv: [...flags, ...process.execArgv] };
  const own = process.env.DENO_V8_FLAGS;
  return { env: { ...process.env, DENO_V8_FLAGS: [...flags, ...(own ? [own] : [])].join() } };
}
