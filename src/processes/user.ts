/** The `user` of a command. Only root can become another user, and any other user is ordinary. */

import { chownSync, readFileSync } from 'node:fs';
import type { OwnMachine } from '../services/context/machines.ts';
import { lacking, rangesOf } from './user-namespace.ts';

export interface User {
  readonly uid: number;
  readonly gid: number;
}

export const isRoot = (): boolean => process.getuid?.() === 0;

/** Undefined if the command stays the present user, or if the host lacks that one. */
export function otherUserOf({ user }: Pick<OwnMachine, 'user'>): User | undefined {
  if (user === undefined || !isRoot()) return undefined;
  const entries = readFileSync('/etc/passwd', 'utf8').split('\n');
  const [, , uid, gid] = entries.find((line) => line.startsWith(`${user}:`))?.split(':') ?? [];
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) };
}

/** Why root cannot run a process as this user. Null if it can. */
export function userProblem({ uid, gid }: User): [why: string, remedy: string] | null {
  if (process.platform !== 'linux' || uid === 0) return null;
  const missing = lacking('CHOWN', 'SETUID', 'SETGID');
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
