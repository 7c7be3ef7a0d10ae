import { createServer } from 'node:net';
import type { ListenerConfig } from '../kafka/listeners.ts';
import { loopback } from './addresses.ts';

/** Below the ports that systems hand out by themselves. */
const [lowest, highest] = [15_000, 32_000];
const mostAttempts = 100;

/** The first of `count` neighbouring ports on which nobody listens at present. */
export async function freePorts(count: number): Promise<number> {
  for (let attempt = 0; attempt < mostAttempts; attempt++) {
    const first = lowest + Math.floor(Math.random() * (highest - lowest - count));
    const errors = Array.from({ length: count }, (_, i) => bindError(first + i, loopback));
    if ((await Promise.all(errors)).every((error) => error === null)) return first;
  }
  throw new Error(`found no ${count} free neighbouring ports between ${lowest} and ${highest}`);
}

export interface BindProblem {
  readonly host: string;
  readonly port: number;
  /** `EADDRINUSE`, for instance. */
  readonly code: string;
}

/** The problem of the lowest port that cannot be bound now. Null if all can. */
export async function bindProblem(
  listeners: readonly ListenerConfig[],
): Promise<BindProblem | null> {
  for (const { port, bindHost: host = loopback } of listeners.toSorted((a, b) => a.port - b.port)) {
    const code = await bindError(port, host);
    if (code !== null) return { host, port, code };
  }
  return null;
}

export const bindProblemText = ({ host, port, code }: BindProblem): string =>
  code === 'EADDRINUSE'
    ? `port ${port} is in use: use another port, or stop the process that listens there`
    : `cannot listen on port ${port} of ${host} (${code}): use an address of this computer and ` +
      'a port that this user may open';

function bindError(port: number, host: string): Promise<string | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? 'an error'));
    server.listen(port, host, () => server.close(() => resolve(null)));
  });
}
