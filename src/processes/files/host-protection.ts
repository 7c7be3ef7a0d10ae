/**
 * Root owns the host's files, devices and kernel settings, and needs no capability to change them.
 */

import { existsSync, statSync } from 'node:fs';
import { isPlainFile, isWithin, isWritable, type Root } from './root.ts';
import { localDisk } from './writable-folders.ts';

const devices = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];
const deviceLinks = {
  fd: '/proc/self/fd',
  stdin: '/proc/self/fd/0',
  stdout: '/proc/self/fd/1',
  stderr: '/proc/self/fd/2',
  ptmx: 'pts/ptmx',
};
const kernelSettings = ['sys', 'sysrq-trigger', 'irq', 'bus', 'fs', 'acpi', 'scsi'];

/** Gives it a container's /dev, and read-only settings. With `ownsSys`, /sys is not the host's. */
export function protectKernel(root: Root, ownsSys: boolean): void {
  for (const path of devices.map((name) => `/dev/${name}`)) if (existsSync(path)) root.bind(path);
  for (const [name, to] of Object.entries(deviceLinks)) root.link(`/dev/${name}`, to);
  root.mount('devpts', '/dev/pts', 'newinstance,ptmxmode=0666');
  const ofSys = ownsSys ? [] : root.hostMounts.filter((path) => isWithin(path, '/sys'));
  for (const path of [...kernelSettings.map((name) => `/proc/${name}`), ...ofSys])
    if (existsSync(path)) root.makeReadOnly(path);
}

/** Covers the host's folders with overlays, so that root can write there as in a container. */
export function protectFiles(root: Root, below: readonly Root[]): void {
  const shown = root.mounts.filter(
    ({ source, isFile }) => !isFile && !/^\/(proc|sys)$/.test(source),
  );
  for (const { source } of shown) root.cover(source, below);
  // A container's /etc/hostname is such a mount.
  for (const [path, type] of root.hostTypes)
    if (localDisk.test(type) && root.isOfHost(path) && isPlainFile(path) && isWritable(path))
      root.overlay(path, below);
}

export const isSocket = (path: string): boolean => existsSync(path) && statSync(path).isSocket();
