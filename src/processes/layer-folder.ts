/**
 * Chooses the folder for the files of trials. It must hold the upper layers of overlays, which the
 * /tmp of a container cannot, because it is part of an overlay itself.
 */

import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getOrCreate } from '../base/collections.ts';
import { userCacheFolder } from '../node-runtime/loader/disk-cache.ts';
import { resolved, upFrom } from './files/root.ts';
import { cachePath } from './package-paths.ts';
import { isRoot } from './user.ts';
import { supervisorPath } from './virtual/executable.ts';

export interface LayerFolder {
  readonly path: string;
  /** What fails in this folder, as in `cannot run programs`. Null if nothing does. */
  readonly flaw: string | null;
}

export const untried = 'was not tried';
export const noOverlay = 'cannot hold the layers of an overlay';
export const noAttributes = 'has no extended attributes';
/** By exit code of native/layers.c. */
const flaws = [null, untried, noOverlay, noAttributes, 'cannot run programs'];

/** The path of a Unix socket in a workspace is limited to about 100 bytes. */
const longestPath = 72;
/** By the temporary folder. */
const known = new Map<string, LayerFolder>();

/** The first folder without a flaw, or else the first that holds layers, or else the first. */
export const layerFolder = (): LayerFolder => getOrCreate(known, tmpdir(), choose);

function choose(): LayerFolder {
  const tried: LayerFolder[] = [];
  for (const path of candidates()) {
    const flaw = flawOf(path);
    if (flaw === null) return { path, flaw };
    tried.push({ path, flaw });
    if (flaw === untried) break;
  }
  return tried.find(({ flaw }) => flaw !== noOverlay && flaw !== untried) ?? tried[0]!;
}

/** /dev/shm is last, because a container gives it only 64 MB. */
function* candidates(): Iterable<string> {
  yield tmpdir();
  for (const path of [userCacheFolder(), cachePath(''), '/var/tmp', '/dev/shm'])
    if (path !== null && suitsAllUsers(resolved(path))) yield resolved(path);
}

/** Under root, a process with a `user` must reach its folder. */
const suitsAllUsers = (path: string): boolean =>
  path.length <= longestPath &&
  !(isRoot() && upFrom(path).some((one) => existsSync(one) && !(statSync(one).mode & 0o1)));

function flawOf(parent: string): string | null {
  let folder: string | undefined;
  try {
    const supervisor = supervisorPath();
    folder = newFolderIn(parent);
    if (folder === undefined) return noOverlay;
    const { status } = spawnSync(supervisor, ['--layers', folder], { timeout: 10_000 });
    return status === 0 ? null : (flaws[status ?? 1] ?? untried);
  } catch {
    return untried;
  } finally {
    if (folder) remove(folder);
  }
}

function newFolderIn(parent: string): string | undefined {
  try {
    mkdirSync(parent, { recursive: true });
    return mkdtempSync(join(parent, 'ordeal-'));
  } catch {
    return undefined;
  }
}

/** An overlay leaves folders without permissions. */
function remove(folder: string): void {
  chmodSync(folder, 0o700);
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) remove(join(folder, entry.name));
  rmSync(folder, { recursive: true });
}
