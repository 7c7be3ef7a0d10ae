/**
 * Keeps a process from changing the host. Root owns the host's files, devices and kernel settings,
 * and needs no capability to change them.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { getOrCreate } from '../../base/collections.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import { isRoot } from '../user.ts';
import { isFolder, isReadable, isWithin, isWritable, type Root, resolved } from './root.ts';

const devices = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];
const deviceLinks = {
  fd: '/proc/self/fd',
  stdin: '/proc/self/fd/0',
  stdout: '/proc/self/fd/1',
  stderr: '/proc/self/fd/2',
  ptmx: 'pts/ptmx',
};
const kernelSettings = ['sys', 'sysrq-trigger', 'irq', 'bus', 'fs', 'acpi', 'scsi'];
const ofSystem = /^\/(usr|etc|opt|boot|lib\w*|s?bin|dev|proc|sys|tmp|run|$)(\/|$)/;
/** Even a look at another kind of file system can block, or start an automount. */
const localDisk = /^(ext[234]|xfs|btrfs|zfs|f2fs|tmpfs)$/;
/** The search for an ordinary user's folders ends at this depth, as at /var/log/app. */
const deepestLevel = 3;
const writableByFolder = new Map<string, string[]>();

/** Gives it a container's /dev, and read-only settings. With `ownsSys`, /sys is not the host's. */
export function protectKernel(root: Root, ownsSys: boolean): void {
  for (const path of devices.map((name) => `/dev/${name}`)) if (existsSync(path)) root.bind(path);
  for (const [name, to] of Object.entries(deviceLinks)) root.link(`/dev/${name}`, to);
  root.mount('devpts', '/dev/pts', 'newinstance,ptmxmode=0666');
  const ofSys = ownsSys ? [] : root.hostMounts.filter((path) => isWithin(path, '/sys'));
  for (const path of [...kernelSettings.map((name) => `/proc/${name}`), ...ofSys])
    if (existsSync(path)) root.makeReadOnly(path);
}

/**
 * Covers the host's folders with overlays. Data that a launch names stays the host's, as a volume.
 */
export function protectFiles(
  root: Root,
  below: readonly Root[],
  launches: readonly Launch[],
): void {
  const shown = root.mounts.flatMap(({ source, isFile }) =>
    isFile || /^\/(proc|sys|dev)$/.test(source) ? [] : source,
  );
  const disks = root.hostMounts.filter(
    (path) =>
      localDisk.test(root.hostTypes.get(path)!) &&
      shown.some((folder) => isWithin(dirname(path), folder)) &&
      isWritable(path) &&
      isFolder(path),
  );
  // An ordinary user's overlay cannot copy root's folders, so each writable folder gets its own.
  const tops = isRoot()
    ? shown
    : shown.flatMap((one) => getOrCreate(writableByFolder, one, () => writableIn(one, root)));
  const covered = [...new Set([...tops, ...disks])].sort();
  for (const folder of covered) root.cover(folder, below);
  const texts = launches.flatMap(settingsOf);
  const named = texts.join('\n').match(/(?<![\w.}-])(\/[\w.-]+){2,}/g) ?? [];
  const volumes = named.map((path) => (isFolder(path) || isSocket(path) ? path : dirname(path)));
  for (const path of new Set(volumes.filter((one) => existsSync(one)).map(resolved)))
    if (isRoot() ? !ofSystem.test(path) : covered.some((one) => isWithin(path, one)))
      root.bind(path);
}

/** The texts with which a scenario can ask for a folder or a socket of the host. */
export const settingsOf = ({ words, env }: Launch): string[] => [
  ...words.slice(1),
  ...Object.values(env),
];

/** The outermost folders to which this user can write. */
function writableIn(folder: string, root: Root): string[] {
  const type = root.hostTypes.get(folder);
  if (type !== undefined && !localDisk.test(type)) return [];
  if (isWritable(folder)) return [folder];
  if (folder.split('/').length > deepestLevel || !isReadable(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? writableIn(join(folder, entry.name), root) : [],
  );
}

export const isSocket = (path: string): boolean => existsSync(path) && statSync(path).isSocket();
