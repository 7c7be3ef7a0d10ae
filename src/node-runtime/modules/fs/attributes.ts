/**
 * The times, mode and owner of a file. They follow it through renames and restarts. A power loss
 * does not roll them back, and no call checks permissions, because the process is root.
 */
import type { Disk, Inode } from '../../../host/disk.ts';

export interface Attributes {
  ino: number;
  mode?: number;
  uid: number;
  gid: number;
  atimeMs: number;
  mtimeMs: number;
  ctimeMs: number;
  birthtimeMs: number;
}

/** Of devices and of the project's files, whose real times would differ between checkouts. */
export const fixedAttributes: Readonly<Attributes> = {
  ...{ ino: 0, uid: 0, gid: 0, atimeMs: 0, mtimeMs: 0, ctimeMs: 0, birthtimeMs: 0 },
};

const byInode = new WeakMap<object, Attributes>();
/** By the root directory of a disk. */
const lastNumbers = new WeakMap<object, number>();

export function attributesOf(disk: Disk, inode: Inode | undefined, nowMs: number): Attributes {
  if (inode === undefined) return { ...fixedAttributes };
  const known = byInode.get(inode.identity);
  if (known !== undefined) return known;
  const root = disk.inode?.('')?.identity ?? disk;
  const ino = (lastNumbers.get(root) ?? 1) + 1;
  lastNumbers.set(root, ino);
  const times = { atimeMs: nowMs, mtimeMs: nowMs, ctimeMs: nowMs, birthtimeMs: nowMs };
  const created = { ...fixedAttributes, ...times, ino };
  byInode.set(inode.identity, created);
  return created;
}
