/** The `user` of a command. Only root can become another user, and any other user is ordinary. */

import { chownSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { OwnMachine } from '../services/machines/schema.ts';

export interface User {
  readonly uid: number;
  readonly gid: number;
}

const allIds = 2 ** 32 - 1;

export const isRoot = (): boolean => process.getuid?.() === 0;

/** Undefined if the command stays the present user, or if the host lacks that one. */
export function otherUserOf({ user }: Pick<OwnMachine, 'user'>): User | undefined {
  if (user === undefined || !isRoot()) return undefined;
  const entries = readFileSync('/etc/passwd', 'utf8').split('\n');
  const [, , uid, gid] = entries.find((line) => line.startsWith(`${user}:`))?.split(':') ?? [];
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) };
}

const capabilityNumbers = {
  CHOWN: 0,
  DAC_OVERRIDE: 1,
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
function rangesOf(map: 'uid_map' | 'gid_map'): { first: number; count: number }[] {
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
export const canKeepUsers = (): boolean => isRoot() && lacking('SETUID', 'SETGID').length === 0;

/** Maps each id to itself in the new user namespace of that process. */
export function keepUsersIn(pid: number): void {
  for (const map of ['uid_map', 'gid_map'] as const) {
    const lines = rangesOf(map).map(({ first, count }) => `${first} ${first} ${count}\n`);
    writeFileSync(`/proc/${pid}/${map}`, lines.join(''));
  }
}

/** Why root cannot run a process as this user. Null if it can. */
export function userProblem({ uid, gid }: User): [why: string, remedy: string] | null {
  if (process.platform !== 'linux' || uid === 0) return null;
  const missing = lacking('CHOWN', 'DAC_OVERRIDE', 'SETUID', 'SETGID');
  const flags = missing.map((name) => `--cap-add ${name}`).join(' ');
  const otherwise = 'or run Ordeal as an ordinary user';
  if (missing.length > 0)
    return [
      `root lacks ${missing.join(', ')} here`,
      `start the container with \`${flags}\`, ${otherwise}`,
    ];
  const has = (map: 'uid_map' | 'gid_map', id: number): boolean =>
    rangesOf(map).some(({ first, count }) => id >= first && id < first + count);
  return has('uid_map', uid) && has('gid_map', gid)
    ? null
    : [
        `this user namespace lacks the ids ${uid}:${gid}`,
        `give its owner a range in /etc/subuid and /etc/subgid, ${otherwise}`,
      ];
}

export function giveTo(user: User | undefined, folder: string): string {
  if (user) chownSync(folder, user.uid, user.gid);
  return folder;
}
