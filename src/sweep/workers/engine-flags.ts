/** How a process that runs many trials is started. */
import { runtime } from '../self.ts';

/**
 * By default V8 lets the heap grow fourfold between full collections, and keeps the classes of an
 * ended simulated process, with its whole trial, for two more of them.
 */
const flags = ['--heap-growing-percent=30', '--retain-maps-for-n-gc=0'];

/** Options for `fork`. The user's own flags come last, so they win. */
export function engineFlags(): { execArgv?: string[]; env?: Record<string, string | undefined> } {
  if (runtime === 'bun') return {};
  if (runtime === 'node') return { execArgv: [...flags, ...process.execArgv] };
  const own = process.env.DENO_V8_FLAGS;
  return { env: { ...process.env, DENO_V8_FLAGS: [...flags, ...(own ? [own] : [])].join() } };
}
