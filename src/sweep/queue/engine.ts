/** The queue of a sweep on many machines: BullMQ on Redis. Both are loaded only here. */
import type { ConnectionOptions } from 'bullmq';
import { about } from '../about.ts';
import { UsageError } from '../exit.ts';

export interface Engine {
  readonly bullmq: typeof import('bullmq');
  readonly connection: ConnectionOptions;
  /** Has the version and the commit, so that workers of other commits can share one Redis. */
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

/** Throws a UsageError where no Redis answers. */
export async function openEngine(url: string, interrupted: AbortSignal): Promise<Engine> {
  const address = publicPart(url);
  const { version, commit } = about();
  const name = `ordeal-${version}-${commit}`;
  const bullmq = await import('bullmq');
  const { Redis } = await import('ioredis');
  const first = new Redis(url, { lazyConnect: true, retryStrategy: () => null });
  let isRefused = false;
  first.on('error', ({ message }: Error) => {
    isRefused ||= /^(WRONGPASS|NOAUTH)/.test(message);
  });
  try {
    await first.connect();
  } catch {
    throw new UsageError(
      isRefused
        ? `--queue: Redis at ${address} rejects the user or the password: fix the address`
        : `--queue: cannot reach Redis at ${address}: start it, or fix the address`,
    );
  } finally {
    first.disconnect();
  }
  const retryStrategy = (): number | null => (interrupted.aborted ? null : againAfterMs);
  return { bullmq, name, connection: { url, maxRetriesPerRequest: null, retryStrategy } };
}

/** Scheme, host and port. A malformed address is never printed: any part of it may be a secret. */
function publicPart(url: string): string {
  try {
    const { protocol, host, username, password, pathname, search, hash } = new URL(url);
    decodeURIComponent(username + password);
    const isCutShort = (pathname + search + hash).includes('@') && username + password === '';
    if (/^rediss?:\/\/\S+$/.test(url) && !isCutShort) return `${protocol}//${host}`;
  } catch {
    // Reported below.
  }
  throw new UsageError(
    '--queue: this is not a Redis address: expected redis://host:6379, with special characters ' +
      'of a password percent-encoded',
  );
}
