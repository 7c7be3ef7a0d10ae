/** Looks a path up in the layers of an overlay, as the kernel does, without mounting it. */

import { spawnSync } from 'node:child_process';
import { lstatSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { supervisorPath } from '../virtual/executable.ts';
import type { Stack } from './root.ts';

/**
 * The host's file, or the folders that are merged, the topmost first. Empty if there is none.
 * `isOpaque` starts a program, so a caller that makes many look-ups leaves it out.
 */
export function layersOf({ folders, rest }: Stack, hides?: typeof isOpaque): string[] {
  let found = folders.filter((folder) => statOf(folder) !== undefined);
  for (const [depth, name] of rest.split('/').filter(Boolean).entries())
    found = entryIn(found, name, depth > 0 ? hides : undefined);
  return found;
}

function entryIn(folders: readonly string[], name: string, hides?: typeof isOpaque): string[] {
  const found: string[] = [];
  for (const [at, folder] of folders.entries()) {
    const file = statOf(join(folder, name));
    if (file === undefined) continue;
    const isRemoved = file.isCharacterDevice() && file.rdev === 0;
    if (isRemoved || (found.length > 0 && !file.isDirectory())) break;
    if (hides && folders.slice(0, at).some(hides)) break;
    found.push(join(folder, name));
    if (!file.isDirectory()) break;
  }
  return found;
}

/**
 * Whether a folder was removed and made again, and so hides lower layers. Node cannot read that
 * extended attribute, so the supervisor does.
 */
export const isOpaque = (folder: string): boolean =>
  spawnSync(supervisorPath(), ['--opaque', folder]).status === 0;

function statOf(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch {
    // A part of the path is a file, or may not be searched.
    return undefined;
  }
}
