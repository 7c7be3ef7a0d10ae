/**
 * The port's disk on a folder of the file system. Calls other than the two syncs are synchronous,
 * as the port says; file handles stay open until closed, or until the disk is cut off.
 */

import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  fsync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import {
  type Disk,
  DiskError,
  type DiskErrorCode,
  type DiskFile,
  diskErrorCodes,
} from '../host/disk.ts';
import { borrowBytes, freshBytes } from './send-buffers.ts';
import { isWindows, retrying } from './windows.ts';

export interface RealDiskOptions {
  /**
   * Whether a sync waits for the device. Without, it is done at once: what was written outlives the
   * process, but not a loss of power.
   */
  readonly syncs: boolean;
}

/** The disk, and the way to let go of all its files when the process they belong to ends. */
export interface RealDisk extends Disk {
  cutOff(): void;
}

export function realDisk(directory: string, { syncs }: RealDiskOptions): RealDisk {
  mkdirSync(directory, { recursive: true });
  const at = (path: string): string => join(directory, path);
  const files = new Set<RealFile>();
  return {
    open(path, create = false) {
      const file = new RealFile(path, at, create, syncs, () => files.delete(file));
      files.add(file);
      return file;
    },
    cutOff() {
      for (const file of files) file.close();
    },
    exists: (path) => existsSync(at(path)),
    makeDirectory: (path) =>
      attempt(path, 'make', () => void mkdirSync(at(path), { recursive: true })),
    list: (path) =>
      existsSync(at(path)) ? attempt(path, 'list', () => readdirSync(at(path)).sort()) : [],
    rename(from, to) {
      const rename = (): void =>
        attempt(from, 'rename', () => retrying(() => renameSync(at(from), at(to))));
      if (isWindows()) renameClosed([...files], from, to, rename);
      else rename();
    },
    remove(path) {
      const remove = (): void => rmSync(at(path), { recursive: true, force: true });
      attempt(path, 'remove', () => retrying(remove));
      if (isWindows()) for (const file of files) if (isAt(file, path)) file.location = null;
    },
    async syncDirectory(path) {
      if (isWindows()) {
        // Windows cannot sync a directory. NTFS journals changes of names by itself.
        const isDirectory = attempt(path, 'open', () => statSync(at(path)).isDirectory());
        if (!isDirectory) throw new DiskError('ENOTDIR', path, 'open');
        return;
      }
      const handle = attempt(path, 'open', () => openSync(at(path), directoryOnly));
      try {
        if (syncs) await syncHandle(path, handle);
      } finally {
        closeSync(handle);
      }
    },
  };
}

const directoryOnly = constants.O_RDONLY | constants.O_DIRECTORY;

const isAt = ({ location }: RealFile, path: string): boolean =>
  location === path || location?.startsWith(`${path}/`) === true;

/** Windows cannot rename a directory while a file in it is open, so those are reopened after. */
function renameClosed(files: RealFile[], from: string, to: string, rename: () => void): void {
  const moved = files.filter((file) => isAt(file, from));
  const replaced = files.filter((file) => isAt(file, to) && !moved.includes(file));
  for (const file of moved) file.suspend();
  try {
    rename();
    for (const file of replaced) file.location = null;
    for (const file of moved) file.location = to + file.location!.slice(from.length);
  } finally {
    for (const file of moved) file.reopen();
  }
}

class RealFile implements DiskFile {
  readonly path: string;
  /** On Windows: its path after renames, or null once it has been removed or replaced. */
  location: string | null;
  readonly #at: (path: string) => string;
  #handle: number;
  readonly #syncs: boolean;
  readonly #onClose: () => void;
  #open = true;
  /** Syncs under way. The handle's number must not go to another file before they are done. */
  #syncing = 0;

  constructor(
    path: string,
    at: (path: string) => string,
    create: boolean,
    syncs: boolean,
    onClose: () => void,
  ) {
    this.path = path;
    this.location = path;
    this.#at = at;
    this.#syncs = syncs;
    this.#onClose = onClose;
    const flags = constants.O_RDWR | (create ? constants.O_CREAT : 0);
    this.#handle = attempt(path, 'open', () => openSync(at(path), flags));
  }

  /** Releases the handle until `reopen`. No sync may be under way. */
  suspend(): void {
    closeSync(this.#handle);
    this.#open = false;
  }

  reopen(): void {
    const path = this.#at(this.location!);
    this.#handle = attempt(this.path, 'open', () => openSync(path, constants.O_RDWR));
    this.#open = true;
  }

  size(): number {
    return this.#attempt('stat', () => fstatSync(this.#handle).size);
  }

  read(position: number, length: number, isSentOnce = false): Uint8Array {
    return this.#attempt('read', () => {
      // Not cleared first: only what was read is handed out.
      const bytes = isSentOnce ? borrowBytes(length) : freshBytes(length);
      let filled = 0;
      while (filled < length) {
        const count = readSync(this.#handle, bytes, filled, length - filled, position + filled);
        if (count === 0) break;
        filled += count;
      }
      return filled === length ? bytes : bytes.subarray(0, filled);
    });
  }

  write(position: number, bytes: Uint8Array): void {
    this.#attempt('write', () => {
      for (let done = 0; done < bytes.length;) {
        done += writeSync(this.#handle, bytes, done, bytes.length - done, position + done);
      }
    });
  }

  truncate(size: number): void {
    this.#attempt('truncate', () => ftruncateSync(this.#handle, size));
  }

  async sync(): Promise<void> {
    if (!this.#open) throw new DiskError('EBADF', this.path, 'sync');
    if (!this.#syncs) return;
    // A sync in the background would hold the handle, and so prevent a rename of its directory.
    if (isWindows()) return this.#attempt('sync', () => fsyncSync(this.#handle));
    this.#syncing++;
    await syncHandle(this.path, this.#handle).finally(() => {
      this.#syncing--;
      if (!this.#open) this.#letGo();
    });
  }

  close(): void {
    if (!this.#open) return;
    this.#open = false;
    this.#onClose();
    this.#letGo();
  }

  #letGo(): void {
    if (this.#syncing === 0) closeSync(this.#handle);
  }

  #attempt<T>(doing: string, action: () => T): T {
    if (!this.#open) throw new DiskError('EBADF', this.path, doing);
    return attempt(this.path, doing, action);
  }
}

function syncHandle(path: string, handle: number): Promise<void> {
  return new Promise((resolve, reject) => {
    fsync(handle, (error) =>
      error === null ? resolve() : reject(asDiskError(error, path, 'sync')),
    );
  });
}

function attempt<T>(path: string, doing: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw asDiskError(error, path, doing);
  }
}

const knownCodes: readonly string[] = diskErrorCodes;

function asDiskError(error: unknown, path: string, doing: string): DiskError {
  const code = (error as NodeJS.ErrnoException).code ?? 'EIO';
  return new DiskError(knownCodes.includes(code) ? (code as DiskErrorCode) : 'EIO', path, doing);
}
