/** Measures the memory of this process, so that a trial can end before the runtime aborts it. */
import { totalmem } from 'node:os';
import v8 from 'node:v8';
import type { MemoryGauge } from '../../trial/run/memory-gauge.ts';
import { runtime } from '../self.ts';
import { collectGarbage } from './engine-flags.ts';

// Taken before a trial, in which the guard would refuse them.
const { getHeapStatistics } = v8;
const memoryUsage = process.memoryUsage.bind(process);
const mostBytes = Math.min(8 * 1024 ** 3, 0.6 * totalmem());
const oldSpaceBytes = givenOldSpace();

/** V8's own limit adds the young generation, which a leak cannot use. */
function givenOldSpace(): number {
  const variable = runtime === 'deno' ? 'DENO_V8_FLAGS' : 'NODE_OPTIONS';
  const flags = [process.env[variable], ...process.execArgv].join();
  const last = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=([1-9]\d*)/g)].at(-1);
  return last === undefined ? Number.POSITIVE_INFINITY : Number(last[1]) * 1024 ** 2;
}

function usedBytes(): number {
  const { heapUsed, external } = memoryUsage();
  return heapUsed + external;
}

/** Bun has no fixed heap, and its statistics are slow. */
function heapShare(): number {
  if (runtime === 'bun') return 0;
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  return used / Math.min(limit, oldSpaceBytes);
}

let calls = 0;

export const memoryGauge: MemoryGauge = {
  isExhausted() {
    if (++calls % 32 !== 0) return false;
    const isNearLimit = heapShare() > 0.75 || (calls % 4096 === 0 && usedBytes() > mostBytes);
    if (!isNearLimit) return false;
    if (!collectGarbage()) return heapShare() > 0.9 || usedBytes() > mostBytes;
    return heapShare() > 0.65 || usedBytes() > 0.9 * mostBytes;
  },
  liveBytes() {
    // The shapes of an ended service keep its objects for one more collection.
    return collectGarbage() && collectGarbage() && collectGarbage() ? usedBytes() : null;
  },
};
