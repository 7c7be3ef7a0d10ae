/**
 * The real files that lie under the simulated disk: those of the repository and of loaded packages.
 * They are only read. A file on the simulated disk shadows the project's file of the same path.
 *
 * The project's root is stored at the root of the simulated disk. No path on that disk, and so no
 * digest, depends on where the project is checked out. The folders above it, up to the repository's
 * root, are stored there too: `../data` and `data` are one place for what a process writes.
 */

import { posix } from 'node:path';
import { portablePath } from '../../../base/paths.ts';
import type { Disk } from '../../../host/disk.ts';
import { isDirectory, isFile, namesIn, readBytes } from '../../loader/package-files.ts';
import { isWithin, projectRoot } from '../../project-root.ts';

/** Holds an empty file for each project path that was removed, so that it stays removed. */
const removals = '.ordeal-removed';

const synced = new WeakSet<object>();

export class ProjectFiles {
  readonly #disk: Disk;
  readonly #root: string;
  readonly #repository: string;
  readonly #packages: ReadonlySet<string>;

  constructor(disk: Disk, root: string, packages: ReadonlySet<string>) {
    this.#disk = disk;
    this.#root = root;
    this.#repository = projectRoot(root);
    this.#packages = packages;
  }

  /** A relative path that leaves the project stops at the root of the simulated disk. */
  resolve(cwd: string, given: string): string {
    // A scenario can pass a path of the host in a variable or an argument.
    const path = portablePath(given);
    const absolute = posix.resolve(cwd, path);
    const leaves = !path.startsWith('/') && this.owns(cwd) && !this.owns(absolute);
    if (!leaves || this.has(absolute)) return absolute;
    return posix.resolve('/', this.onDisk(cwd), path);
  }

  owns(absolute: string): boolean {
    return isWithin(this.#repository, absolute);
  }

  /** The path on the simulated disk. */
  onDisk(absolute: string): string {
    if (!this.owns(absolute)) return absolute.slice(1);
    let base = this.#root;
    while (!isWithin(base, absolute)) base = posix.dirname(base);
    return absolute.slice(base.length + 1);
  }

  /** Whether a real file or directory is visible at this path. */
  has(absolute: string): boolean {
    const isReal = (): boolean => isFile(absolute) || isDirectory(absolute);
    if (this.owns(absolute)) return isReal() && !this.#isRemoved(absolute);
    for (const directory of this.#packages) if (isWithin(directory, absolute)) return isReal();
    return false;
  }

  hasDirectory(absolute: string): boolean {
    return this.has(absolute) && isDirectory(absolute);
  }

  /** The names of both layers, sorted. */
  list(absolute: string): string[] {
    const written = this.#disk.list(this.onDisk(absolute)).filter((name) => name !== removals);
    const real = this.hasDirectory(absolute) ? namesIn(absolute) : [];
    const visible = real.filter((name) => this.has(posix.join(absolute, name)));
    return [...new Set([...written, ...visible])].sort();
  }

  /** Creates the project directory on the simulated disk, so that it can be written to. */
  prepareDirectory(absolute: string): void {
    const path = this.onDisk(absolute);
    if (path !== '' && this.owns(absolute) && this.hasDirectory(absolute)) {
      this.#disk.makeDirectory(path);
    }
  }

  /** Copies a project file, or a directory with all its content, to the simulated disk. */
  copyToDisk(absolute: string): void {
    if (!this.owns(absolute) || !this.has(absolute)) return;
    if (isDirectory(absolute)) {
      this.prepareDirectory(absolute);
      for (const name of namesIn(absolute)) this.copyToDisk(posix.join(absolute, name));
    } else if (!this.#disk.exists(this.onDisk(absolute))) {
      this.prepareDirectory(posix.dirname(absolute));
      const file = this.#disk.open(this.onDisk(absolute), true);
      file.write(0, readBytes(absolute), true);
      file.close();
    }
  }

  hide(absolute: string): void {
    if (!this.owns(absolute) || !this.has(absolute)) return;
    this.#disk.makeDirectory(removals);
    this.#disk.open(this.#marker(absolute), true).close();
  }

  /**
   * The first sync of a new file or directory makes its path durable too, as on ext4, XFS and
   * Btrfs. A later rename still needs a sync of its directory. This applies only to a disk without
   * a `fileSystem`: that of a custom system, or of an earlier release's plan.
   */
  parentsToSync(absolute: string): string[] {
    return this.#newAlong(absolute).map(([parent]) => parent);
  }

  /** Call it when the syncs of `parentsToSync` have succeeded. */
  markSynced(absolute: string): void {
    for (const [, identity] of this.#newAlong(absolute)) synced.add(identity);
  }

  #newAlong(absolute: string): [parent: string, identity: object][] {
    if (this.#disk.inode?.('')?.fileSystem !== undefined) return [];
    const parts = this.onDisk(absolute).split('/').filter(Boolean);
    return parts.flatMap((_, at): [string, object][] => {
      const identity = this.#disk.inode?.(parts.slice(0, at + 1).join('/'))?.identity;
      return identity && !synced.has(identity) ? [[parts.slice(0, at).join('/'), identity]] : [];
    });
  }

  #isRemoved(absolute: string): boolean {
    if (isWithin(absolute, this.#root) || !this.#disk.exists(removals)) return false;
    return this.#disk.exists(this.#marker(absolute)) || this.#isRemoved(posix.dirname(absolute));
  }

  #marker(absolute: string): string {
    return `${removals}/${encodeURIComponent(posix.relative(this.#root, absolute))}`;
  }
}
