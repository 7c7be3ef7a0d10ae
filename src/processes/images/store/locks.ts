/**
 * Locks on folders. They are the kernel's, so they end with their process, and they also hold
 * between containers that share the cache.
 */

import * as fs from 'node:fs';
import { findTool } from '../../launch.ts';
import { ImageError } from '../image.ts';
import { run } from './tools.ts';

const flags = { shared: ['-s'], exclusive: ['-x'], 'exclusive if free': ['-x', '-n'] };

export const isOpenAs = (folder: string, file: number): boolean =>
  fs.statSync(folder, { throwIfNoEntry: false })?.ino === fs.fstatSync(file).ino;

/**
 * Returns a descriptor that holds the lock until it is closed. Undefined if the folder is gone, or
 * if it had to be free and is not.
 */
export function lock(folder: string, kind: keyof typeof flags): number | undefined {
  const flock = findTool('flock');
  if (flock === undefined)
    throw new ImageError('the cache of images needs the program flock: install util-linux');
  let file: number;
  try {
    file = fs.openSync(folder, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  // The lock belongs to the open file, which the program shares with this process.
  const { ok, problem } = run(flock, [...flags[kind], '3'], { file });
  if (ok && isOpenAs(folder, file)) return file;
  fs.closeSync(file);
  if (ok || kind === 'exclusive if free') return undefined;
  throw new ImageError(
    `${folder} cannot be locked (${problem}): set XDG_CACHE_HOME to a folder on a local disk`,
  );
}
