/** Takes from a process in real time the capabilities that it would not have in a container. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { InvalidInputError } from '../harness/scenario/input-error.ts';
import { findTool } from './launch.ts';

/**
 * Docker's default set, as in native/isolate.c. It lacks CAP_MKNOD, because no control group keeps a
 * process from the devices that it creates.
 */
export const keptCapabilities = 0xa00425fbn;
const mknod = 27;

let prefix: string[] | undefined;

/** The words to put before a command. Throws InvalidInputError if root's power cannot be dropped. */
export function withoutPrivileges(): string[] {
  prefix ??= process.platform === 'linux' ? findPrefix() : [];
  return prefix;
}

/** The same for the root of a new user namespace, which has every capability there. */
export function withKeptCapabilities(): string[] {
  const last = Number(readFileSync('/proc/sys/kernel/cap_last_cap', 'utf8'));
  const excess = numbersOf(((1n << BigInt(last + 1)) - 1n) & ~keptCapabilities);
  return dropping(excess);
}

function dropping(excess: readonly number[]): string[] {
  const list = excess.map((number) => `-cap_${number}`).join();
  const words = [findTool('setpriv') ?? 'setpriv', `--inh-caps=${list}`, '--no-new-privs'];
  return process.getuid!() === 0 ? [...words, `--bounding-set=${list}`] : words;
}

function findPrefix(): string[] {
  const excess = excessOfChild();
  // Root in a default container has only CAP_MKNOD more, and may have no setpriv.
  if (excess.every((number) => number === mknod)) return [];
  // BusyBox has no such setpriv. The root of a new user namespace has no capability on the host.
  for (const [program, ...args] of [dropping(excess), [findTool('unshare') ?? 'unshare', '-r']])
    if (spawnSync(program!, [...args, '/bin/sh', '-c', ':']).status === 0)
      return [program!, ...args];
  throw new InvalidInputError(
    "a real process would have root's power over this host, because setpriv and unshare are missing or failed: install util-linux 2.35 or later, or run Ordeal as an ordinary user",
  );
}

/** The numbers of the other capabilities that a child of this process gets. */
function excessOfChild(): number[] {
  const { stdout } = spawnSync(findTool('cat') ?? 'cat', ['/proc/self/status']);
  const permitted = BigInt(`0x${/CapPrm:\s*(\w+)/.exec(String(stdout))?.[1] ?? 0}`);
  return numbersOf(permitted & ~keptCapabilities);
}

const numbersOf = (set: bigint): number[] =>
  [...Array(64).keys()].filter((number) => (set >> BigInt(number)) & 1n);
