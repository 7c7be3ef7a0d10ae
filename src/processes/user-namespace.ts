/** The capabilities and ids that this process has, and those that a new user namespace can get. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const allIds = 2 ** 32 - 1;
const capabilityNumbers = {
  CHOWN: 0,
  SETGID: 6,
  SETUID: 7,
  NET_ADMIN: 12,
  SYS_PTRACE: 19,
  SYS_ADMIN: 21,
  SETFCAP: 31,
};
type Capability = keyof typeof capabilityNumbers;

/** Those of these capabilities that this process lacks. Only for Linux. */
export function lacking(...names: Capability[]): Capability[] {
  const own = BigInt(`0x${/CapEff:\s*(\w+)/.exec(readFileSync('/proc/self/status', 'utf8'))![1]}`);
  return names.filter((name) => !((own >> BigInt(capabilityNumbers[name])) & 1n));
}

/** The ids of this process's user namespace. */
export function rangesOf(map: 'uid_map' | 'gid_map'): { first: number; count: number }[] {
  const path = `/proc/self/${map}`;
  const text = existsSync(path) ? readFileSync(path, 'utf8') : `0 0 ${allIds}`;
  return [...text.matchAll(/(\d+) +\d+ +(\d+)/g)].map((one) => ({
    first: Number(one[1]),
    count: Number(one[2]),
  }));
}

/** Whether the mounts of a trial are made in a user namespace, as native/isolate.c decides it. */
export const usesUserNamespace = (): boolean =>
  lacking('SYS_ADMIN', 'NET_ADMIN', 'SYS_PTRACE').length > 0 ||
  rangesOf('uid_map')[0]?.count !== allIds;

/** Whether a new user namespace can have all users, and not only the present one. */
export const canKeepUsers = (): boolean =>
  process.getuid?.() === 0 && lacking('SETUID', 'SETGID').length === 0;

/** Maps each id to itself in the new user namespace of that process. */
export function keepUsersIn(pid: number): void {
  for (const map of ['uid_map', 'gid_map'] as const) {
    const lines = rangesOf(map).map(({ first, count }) => `${first} ${first} ${count}\n`);
    writeFileSync(`/proc/${pid}/${map}`, lines.join(''));
  }
}
