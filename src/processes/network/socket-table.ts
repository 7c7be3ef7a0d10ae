/** The TCP sockets of a process's network namespace, from Linux's /proc. */

import { readFileSync } from 'node:fs';
import type { Address } from '../../host/network.ts';

export interface SocketTable {
  /** With the loopback address that leads to each. */
  readonly listening: readonly Address[];
  /** Connections that wait for a response to their SYN. The host is `localhost` or `other`. */
  readonly connecting: readonly Address[];
}

const row = /^ *\d+: (\w+):(\w+) (\w+):(\w+) (02|0A) /gm;
/** Each word of an address is in the host's byte order, which is taken to be little-endian. */
const loopback6 = `${'0'.repeat(24)}01000000`;

export function socketsOf(pid: number): SocketTable {
  const rows = ['tcp', 'tcp6'].flatMap((name) => [...read(pid, name).matchAll(row)]);
  return {
    listening: rows
      .filter((one) => one[5] === '0A')
      .map(([, host, port]) => ({
        host: host === loopback6 ? '::1' : '127.0.0.1',
        port: Number.parseInt(port!, 16),
      })),
    connecting: rows
      .filter((one) => one[5] === '02')
      .map(([, , , host, port]) => ({
        host: host === loopback6 || host!.endsWith('7F') ? 'localhost' : 'other',
        port: Number.parseInt(port!, 16),
      })),
  };
}

function read(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/net/${name}`, 'utf8');
  } catch {
    // The host has no IPv6, or the process has ended.
    return '';
  }
}
