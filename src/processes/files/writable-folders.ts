/**
 * Finds the further folders of the host in which a process could leave a file: mounted disks, and
 * the folders of an ordinary user. They get overlays, and all others are read-only.
 */

import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isRoot } from '../user.ts';
import { isFolder, isReadable, isWritable, type Root, resolved } from './root.ts';

/** Even a look at another kind of file system can block, or start an automount. */
export const localDisk = /^(ext[234]|xfs|btrfs|zfs|f2fs|tmpfs)$/;
/** The search for an ordinary user's folders ends at this depth, as at /var/log/app. */
const deepestLevel = 3;
const notSearched = /^\/(proc|sys|dev|tmp|run|ordeal)(\/|$)/;
/** The search takes thousands of calls, so a worker makes it once. */
let ofUser: string[] | undefined;

/** Whether the text has this path, or a path within it. */
export const namesPath = (text: string, path: string): boolean =>
  text.split(path).some((rest, at) => at > 0 && !/^[\w.-]/.test(rest));

/** The absolute paths in a text. */
export const pathsIn = (text: string): string[] =>
  text.match(/(?<![\w.}-])(\/[^\s/:;,='"`|&<>()*?]+)+/g) ?? [];

/**
 * `settings` has the arguments and variables of all machines, so that all of them decide alike. The
 * outer folders come first.
 */
export function writableFolders(root: Root, settings: string): string[] {
  const isLocal = (path: string): boolean =>
    !notSearched.test(path) && localDisk.test(root.hostTypes.get(path) ?? 'ext4');
  const below = (folder: string, level: number): string[] =>
    (level <= deepestLevel && isReadable(folder)
      ? readdirSync(folder, { withFileTypes: true })
      : []
    )
      .flatMap((entry) => (entry.isDirectory() ? join(folder, entry.name) : []))
      .filter(isLocal)
      .flatMap((path) => (isWritable(path) ? path : below(path, level + 1)));
  const disks = root.hostMounts.filter(
    (path) => dirname(path) !== '/' && isLocal(path) && isWritable(path) && isFolder(path),
  );
  // Under root, `protectFiles` has covered the top level.
  ofUser ??= isRoot() ? [] : below('/', 1);
  const named = pathsIn(settings)
    .flatMap((path) => [path, dirname(path)].find(isFolder) ?? [])
    .map(resolved)
    .filter((path) => path !== '/' && !notSearched.test(path) && isWritable(path));
  return [...new Set([...ofUser.filter(isFolder), ...disks, ...named])].sort();
}
