/** The `user` of a command. Only root can become another user, and any other user is ordinary. */

import { chownSync, readFileSync } from 'node:fs';
import type { OwnMachine } from '../services/machines/schema.ts';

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

export function giveTo(user: User | undefined, folder: string): string {
  if (user) chownSync(folder, user.uid, user.gid);
  return folder;
}
