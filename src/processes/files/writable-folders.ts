/**
 * Finds the further folders of the host in which a process could leave a file: mounted disks, and
 * the folders of an ordinary user. One gets an overlay only if every write then still succeeds.
 */

import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isRoot } from '../user.ts';
import { isFolder, isReadable, isWithin, isWritable, type Root, resolved, upFrom } from './root.ts';

/** Even a look at another kind of file system can block, or start an automount. */
export const localDisk = /^(ext[234]|xfs|btrfs|zfs|f2fs|tmpfs)$/;
/** The search for an ordinary user's folders ends at this depth, as at /var/log/app. */
const deepestLevel = 3;
const mostEntries = 10_000;
const notSearched = /^\/(proc|sys|dev|tmp|run|ordeal)(\/|$)/;
/** The search takes thousands of calls, so a worker makes it once. */
let ofUser: string[] | undefined;

/** Whether the text has this path, or a path within it. */
export const namesPath = (text: string, path: string): boolean =>
  text.split(path).some((rest, at) => at > 0 && !/^[\w.-]/.test(rest));

/** The outer folders come first. */
export function writableFolders(root: Root): string[] {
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
  return [...new Set([...ofUser.filter(isFolder), ...disks])].sort();
}

/**
 * `settings` has the arguments and variables of all machines, so that all of them decide alike.
 * `covered` are the folders that get overlays of their own.
 */
export function suitsOverlay(
  folder: string,
  settings: string,
  covered: readonly string[],
): boolean {
  const paths = (settings.match(/(?<![\w.}-])(\/[\w.-]+)+/g) ?? []).flatMap((path) => {
    const existing = [path, dirname(path)].find((one) => one !== '/' && existsSync(one));
    return existing === undefined || /^\/(tmp|run)$/.test(existing) ? [] : resolved(existing);
  });
  const isAskedFor =
    namesPath(settings, folder) ||
    paths.some((path) => isWithin(path, folder) || upFrom(folder).includes(path));
  if (isAskedFor || covered.some((one) => isWithin(folder, one))) return false;
  return isRoot() || canCopyAll(folder, covered);
}

/**
 * Before a write, an overlay copies the file and the folders above it. For an ordinary user, that
 * fails if one of them has another owner or group.
 */
function canCopyAll(folder: string, covered: readonly string[]): boolean {
  let left = mostEntries;
  const holds = (parent: string, isParentOwn: boolean): boolean =>
    readdirSync(parent).every((name) => {
      const path = join(parent, name);
      const file = lstatSync(path, { throwIfNoEntry: false });
      if (file === undefined || file.isSymbolicLink()) return true;
      const isOwn = isParentOwn && file.uid === process.getuid!() && file.gid === process.getgid!();
      if (--left < 0 || (!isOwn && isWritable(path))) return false;
      return (
        !file.isDirectory() || covered.includes(path) || !isReadable(path) || holds(path, isOwn)
      );
    });
  try {
    return holds(folder, true);
  } catch {
    // A folder was removed meanwhile, or cannot be searched.
    return false;
  }
}
