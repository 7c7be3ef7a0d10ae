/** Loopback ports that a service on the host's network has in its source, such as 9092. */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { Socket } from 'node:net';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { Ports } from '../ports.ts';

/** A trial with fixed ports holds this one, which the system frees however the trial ends. */
const lockPort = 14_417;
const [retryMs, mostWaitMs] = [200, 3_600_000];

export const canAttribute = process.platform === 'linux';

/** Waits for other trials with fixed ports. `goesOn` is called meanwhile, and can throw. */
export async function awaitTurn(ports: Ports, goesOn: () => void): Promise<void> {
  for (let waitedMs = 0; waitedMs < mostWaitMs; waitedMs += retryMs) {
    // Before the first attempt too, so that a worker which has just had its turn does not keep it.
    await new Promise((resolve) => setTimeout(resolve, retryMs));
    goesOn();
    if ((await ports.listen(lockPort)) !== null) return;
  }
  throw new InvalidInputError(
    `addresses: port ${lockPort}, which lets trials with fixed ports take turns, was taken for an hour: use --workers 1`,
  );
}

/** Throws InvalidInputError. */
export async function listenFixed(
  ports: Ports,
  port: number,
  accept: (socket: Socket) => void,
): Promise<void> {
  // It connects, because macOS can bind beside a wildcard listener.
  const isTaken = (await ports.isOpen(port)) || (await ports.isOpen(port, '::1'));
  const first = isTaken
    ? null
    : await ports.listen(port, accept).catch((error: Error) => error.message);
  // `localhost` can mean either address. A host need not have IPv6.
  const second = await ports.listen(port, accept, '::1').catch(() => port);
  if (first === port && second === port) return;
  const why = typeof first === 'string' ? first : `port ${port} is taken`;
  throw new InvalidInputError(
    `addresses: a real process cannot be served at localhost:${port}: ${why}. Stop what listens there, or pass the address in env`,
  );
}

/** Which of these process groups has the other end of an accepted socket. Linux only. */
export function groupOf({ remotePort, localPort }: Socket, groups: number[]): number | undefined {
  const hex = (port = 0): string => port.toString(16).padStart(4, '0');
  const row = new RegExp(`:${hex(remotePort)} \\w+:${hex(localPort)} 01(?: +\\S+){5} +(\\d+)`, 'i');
  const link = `socket:[${row.exec(read('net/tcp') + read('net/tcp6'))?.[1]}]`;
  for (const id of readdirSync('/proc').filter(Number)) {
    const group = Number(read(`${id}/stat`).split(') ').at(-1)!.split(' ')[2]);
    const files = groups.includes(group) ? attempt(() => readdirSync(`/proc/${id}/fd`)) : [];
    if (files?.some((fd) => attempt(() => readlinkSync(`/proc/${id}/fd/${fd}`)) === link))
      return group;
  }
  return undefined;
}

const read = (path: string): string => attempt(() => readFileSync(`/proc/${path}`, 'utf8')) ?? '';

/** Processes and their files come and go. */
function attempt<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}
