/** The files of an unpacked image. No function here follows a symbolic link. */

import * as fs from 'node:fs';
import { join } from 'node:path';
import { supervisorPath } from '../../virtual/executable.ts';
import { ImageError } from '../image.ts';
import { type Outcome, run } from './tools.ts';

/** Engines replace these in a container, and Ordeal mounts its own. */
const mountedFolders = { dev: 0o755, proc: 0o555, sys: 0o555 };
const mountedFiles = ['etc/hosts', 'etc/hostname', 'etc/resolv.conf'];

export const statOf = (path: string | Buffer): fs.Stats | undefined =>
  fs.lstatSync(path, { throwIfNoEntry: false });

/** For the records, see native/files/owners.c. */
export function storeOwners(records: string): Outcome {
  try {
    return run(supervisorPath(), ['--owners'], { input: records });
  } catch (error) {
    throw new ImageError(`images need the supervisor, but ${(error as Error).message}`);
  }
}

/** Names are bytes, because they need not be UTF-8. */
const childrenOf = (folder: string | Buffer): Buffer[] =>
  fs
    .readdirSync(folder, 'buffer')
    .map((name) => Buffer.concat([Buffer.from(folder), Buffer.from('/'), Buffer.from(name)]));

/** Also removes folders that an ordinary user may not write or read. */
export function removeTree(path: string | Buffer): void {
  const stats = statOf(path);
  if (stats?.isDirectory()) {
    fs.chmodSync(path, 0o700);
    for (const child of childrenOf(path)) removeTree(child);
    fs.rmdirSync(path);
  } else if (stats) fs.unlinkSync(path);
}

/** Removes what depends on the program that has unpacked the image. Returns the size in bytes. */
export function normalizeTree(root: string, created: number): number {
  const make = (name: string, mode: number, create: (path: string) => void): void => {
    removeTree(join(root, name));
    create(join(root, name));
    if (mode !== 0) fs.chmodSync(join(root, name), mode);
    fs.lutimesSync(join(root, name), created, created);
  };
  fs.chmodSync(root, 0o755);
  removeTree(join(root, '.dockerenv'));
  for (const [name, mode] of Object.entries(mountedFolders)) make(name, mode, fs.mkdirSync);
  if (statOf(join(root, 'etc')) === undefined) make('etc', 0o755, fs.mkdirSync);
  const etc = statOf(join(root, 'etc'))!;
  if (etc.isDirectory()) {
    fs.chmodSync(join(root, 'etc'), 0o700);
    for (const name of mountedFiles) make(name, 0o644, (path) => fs.writeFileSync(path, ''));
    make('etc/mtab', 0, (path) => fs.symlinkSync('/proc/mounts', path));
    fs.chmodSync(join(root, 'etc'), etc.mode);
  }
  return normalizeTimes(root, created);
}

/**
 * An export has whole seconds. A folder that no layer lists has the time of unpacking, so no folder
 * may be newer than the image.
 */
function normalizeTimes(path: string | Buffer, created: number): number {
  const stats = statOf(path)!;
  let [bytes, seconds] = [(stats.blocks * 512) / stats.nlink, Math.floor(stats.mtimeMs / 1000)];
  if (stats.isDirectory()) {
    fs.chmodSync(path, stats.mode | 0o500);
    bytes = childrenOf(path).reduce((sum, one) => sum + normalizeTimes(one, created), stats.size);
    fs.chmodSync(path, stats.mode);
    seconds = Math.min(seconds, created);
  }
  if (seconds * 1000 !== stats.mtimeMs) fs.lutimesSync(path, seconds, seconds);
  return bytes;
}
