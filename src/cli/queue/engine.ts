/**
 * The queue of a sweep that runs on many machines: BullMQ on Redis. Both are loaded only here, and
 * only who uses them has them installed.
 */
import type { ConnectionOptions } from 'bullmq';
import { about } from '../about.ts';
import { UsageError } from '../exit.ts';
import type { Job, JobResult } from '../job.ts';

/** What goes over the queue: some trials, and what came of each. */
export interface Chunk {
  readonly jobs: readonly Job[];
}
export type ChunkResults = readonly JobResult[];

export interface Engine {
  readonly bullmq: typeof import('bullmq');
  readonly connection: ConnectionOptions;
  /** Only what runs the same code takes part: else seeds would not mean the same. */
  readonly name: string;
}

/** Tells of what goes wrong with the queue, each thing once: it may right itself. */
export function troubleTeller(): (error: Error) => void {
  const told = new Set<string>();
  return ({ message }) => {
    if (told.has(message)) return;
    told.add(message);
    process.stderr.write(`ordeal: queue error: ${message}\n`);
  };
}

/** A worker that is not heard of for so long has lost its chunk to the next one. */
export const lostAfterMs = 10_000;

/** A Redis that is gone is looked for again so often, until we are interrupted. */
const againAfterMs = 500;

/** Throws a UsageError without the packages, or where no Redis answers. */
export async function openEngine(url: string, interrupted: AbortSignal): Promise<Engine> {
  if (!/^rediss?:\/\/\S+$/.test(url))
    throw new UsageError(`--queue: "${url}" is not a Redis address: expected redis://host:6379`);
  const { version, commit } = about();
  const name = `ordeal-${version}-${commit}`;
  const { bullmq, ioredis } = await packages();
  const first = new ioredis.Redis(url, { lazyConnect: true, retryStrategy: () => null });
  // What went wrong is thrown below.
  first.on('error', () => {});
  try {
    await first.connect();
  } catch {
    throw new UsageError(`--queue: cannot reach Redis at ${url}: start it, or fix the address`);
  } finally {
    first.disconnect();
  }
  const retryStrategy = (): number | null => (interrupted.aborted ? null : againAfterMs);
  return { bullmq, name, connection: { url, maxRetriesPerRequest: null, retryStrategy } };
}

async function packages() {
  try {
    return { bullmq: await import('bullmq'), ioredis: await import('ioredis') };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new UsageError('--queue: two more packages are required: npm install bullmq ioredis');
  }
}
