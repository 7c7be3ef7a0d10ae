/**
 * What node:fs does, in its synchronous form, on the disk of the simulated machine. The files of
 * the project and of loaded packages show through it (project-files.ts).
 */

import { posix } from 'node:path';
import { dirname, fileURLToPath } from '../../../base/paths.ts';
import { type Disk, DiskError, type DiskFile, type Inode } from '../../../host/disk.ts';
import { isFile, readBytes } from '../../loader/package-files.ts';
import { checkInteger, invalidType, invalidValue } from '../arguments.ts';
import { type ModuleContext, systemError } from '../context.ts';
import { type Attributes, attributesOf } from './attributes.ts';
import { devicesOf, standardDevices } from './devices.ts';
import { type Flags, flagsOf, modeOf } from './flags.ts';
import { ProjectFiles } from './project-files.ts';
import { Dirent, Stats } from './stats.ts';

export type PathLike = string | Uint8Array | URL;

/** What an open file is: of the disk, a directory of it, or a file of a package. */
export type OpenFile =
  | {
      readonly is: 'file';
      readonly path: string;
      readonly file: DiskFile;
      readonly flags: Flags;
      readonly inode: Inode | undefined;
      position: number;
    }
  | { readonly is: 'directory'; readonly path: string }
  | { readonly is: 'device'; readonly write: (bytes: Uint8Array) => void }
  | { readonly is: 'code'; readonly bytes: Uint8Array; position: number };

const umask = 0o22;

const texts: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EEXIST: 'file already exists',
  EISDIR: 'illegal operation on a directory',
  ENOTDIR: 'not a directory',
  ENOTEMPTY: 'directory not empty',
  ENOSPC: 'no space left on device',
  EIO: 'i/o error',
  EBADF: 'bad file descriptor',
  EINVAL: 'invalid argument',
  EACCES: 'permission denied',
};

export function fileError(code: string, syscall: string, path = '', dest = ''): Error {
  const about = path === '' ? '' : ` '${path}'`;
  const error = systemError(syscall, code, '', {
    ...(path === '' ? {} : { path }),
    ...(dest === '' ? {} : { dest }),
  });
  const to = dest === '' ? '' : ` -> '${dest}'`;
  error.message = `${code}: ${texts[code] ?? 'unknown error'}, ${syscall}${about}${to}`;
  return error;
}

export class Files {
  readonly #disk: Disk;
  readonly #project: ProjectFiles;
  readonly #cwd: () => string;
  readonly #open = new Map<number, OpenFile>();
  readonly #devices: ReadonlyMap<string, OpenFile>;
  readonly #nowMs: () => number;
  readonly #Date: DateConstructor;

  constructor({ host, loader, process, project, realm, globals }: ModuleContext) {
    this.#nowMs = () => host.clock.wallMs();
    this.#Date = globals.Date as DateConstructor;
    this.#devices = devicesOf(realm);
    for (const [descriptor, path] of standardDevices.entries()) {
      this.#open.set(descriptor, this.#devices.get(path) as OpenFile);
    }
    this.#disk = host.disk;
    this.#project = new ProjectFiles(host.disk, project.root, loader.packages);
    this.#cwd = () => process.cwd();
  }

  absolute(path: PathLike): string {
    if (typeof path !== 'string' && !(path instanceof URL || path instanceof Uint8Array)) {
      throw invalidType('path', 'of type string or an instance of Buffer or URL', path);
    }
    const text = path instanceof URL ? fileURLToPath(path) : Buffer.from(path).toString();
    if (text.includes('\0')) throw invalidValue('path', text, 'must be without null bytes');
    if (text === '') throw fileError('ENOENT', 'open');
    return this.#project.resolve(this.#cwd(), text);
  }

  exists(path: PathLike): boolean {
    if (path === '') return false;
    const absolute = this.absolute(path);
    return (
      this.#devices.has(absolute) ||
      this.#project.has(absolute) ||
      this.#disk.exists(this.#project.onDisk(absolute)) ||
      absolute === '/' ||
      absolute === '/tmp'
    );
  }

  stat(path: PathLike, syscall = 'stat'): Stats {
    const absolute = this.absolute(path);
    const stats = (kind: 'file' | 'directory' | 'device', size: number): Stats =>
      new Stats(kind, size, this.#attributes(this.#inode(absolute)), this.#Date);
    if (this.#devices.has(absolute)) return stats('device', 0);
    if (
      this.#disk.exists(this.#project.onDisk(absolute)) ||
      absolute === '/' ||
      absolute === '/tmp'
    ) {
      if (this.#isDirectory(absolute)) return stats('directory', 4096);
      return this.#attempt(syscall, absolute, () => {
        const file = this.#disk.open(this.#project.onDisk(absolute));
        const size = file.size();
        file.close();
        return stats('file', size);
      });
    }
    if (!this.#project.has(absolute))
      throw fileError(
        this.exists(dirname(absolute)) && !this.#isDirectory(dirname(absolute))
          ? 'ENOTDIR'
          : 'ENOENT',
        syscall,
        absolute,
      );
    return isFile(absolute) ? stats('file', readBytes(absolute).length) : stats('directory', 4096);
  }

  fstat(descriptor: number): Stats {
    const opened = this.opened(descriptor, 'fstat');
    const kind = opened.is === 'code' ? 'file' : opened.is;
    return new Stats(
      kind,
      this.size(descriptor),
      this.#attributes(this.#inodeOf(opened)),
      this.#Date,
    );
  }

  change(target: PathLike | number, syscall: string, changes: Partial<Attributes>): void {
    if (typeof target !== 'number') {
      const absolute = this.absolute(target);
      const isRegular = this.stat(absolute, syscall).isFile();
      this.#attempt(syscall, absolute, () =>
        isRegular ? this.#project.copyToDisk(absolute) : this.#project.prepareDirectory(absolute),
      );
    }
    const inode =
      typeof target === 'number'
        ? this.#inodeOf(this.opened(target, syscall))
        : this.#inode(this.absolute(target));
    Object.assign(this.#attributes(inode), changes, { ctimeMs: this.#nowMs() });
  }

  open(path: PathLike, flags?: string | number | null, mode?: unknown): number {
    const opened = this.#openFile(
      this.absolute(path),
      flagsOf(flags ?? 'r'),
      modeOf(mode ?? 0o666),
    );
    let descriptor = 3;
    while (this.#open.has(descriptor)) descriptor++;
    this.#open.set(descriptor, opened);
    return descriptor;
  }

  close(descriptor: number): void {
    const opened = this.opened(descriptor, 'close');
    if (opened.is === 'file') opened.file.close();
    this.#open.delete(descriptor);
  }

  opened(descriptor: number, syscall: string): OpenFile {
    const opened = this.#open.get(checkInteger('fd', descriptor, 0, 2 ** 31 - 1));
    if (opened === undefined) throw fileError('EBADF', syscall);
    return opened;
  }

  /** Reads from a place, or from where the file stands; gives the bytes that there are. */
  read(descriptor: number, length: number, position: number | null): Uint8Array {
    const opened = this.opened(descriptor, 'read');
    if (opened.is === 'directory') throw fileError('EISDIR', 'read');
    if (opened.is === 'device') return new Uint8Array();
    if (opened.is === 'file' && !opened.flags.reads) throw fileError('EBADF', 'read');
    const at = position ?? opened.position;
    const bytes =
      opened.is === 'code'
        ? opened.bytes.subarray(at, at + length)
        : this.#attempt('read', '', () => opened.file.read(at, length));
    if (position === null) opened.position = at + bytes.length;
    return bytes;
  }

  write(descriptor: number, bytes: Uint8Array, position: number | null): number {
    const opened = this.opened(descriptor, 'write');
    if (opened.is === 'device') {
      opened.write(bytes);
      return bytes.length;
    }
    if (opened.is !== 'file' || !opened.flags.writes) throw fileError('EBADF', 'write');
    const {
      file,
      flags: { appends, syncs },
    } = opened;
    const at = appends ? file.size() : (position ?? opened.position);
    this.#attempt('write', '', () => file.write(at, bytes));
    this.#touch(opened.inode);
    if (syncs) this.syncNow(descriptor);
    if (position === null || appends) opened.position = at + bytes.length;
    return bytes.length;
  }

  truncate(descriptor: number, size = 0): void {
    const opened = this.opened(descriptor, 'ftruncate');
    if (opened.is !== 'file' || !opened.flags.writes) throw fileError('EINVAL', 'ftruncate');
    this.#attempt('ftruncate', '', () =>
      opened.file.truncate(Math.max(0, checkInteger('len', size))),
    );
    this.#touch(opened.inode);
  }

  size(descriptor: number): number {
    const opened = this.opened(descriptor, 'fstat');
    if (opened.is === 'directory') return 4096;
    if (opened.is === 'device') return 0;
    return opened.is === 'code' ? opened.bytes.length : opened.file.size();
  }

  async sync(descriptor: number): Promise<void> {
    const opened = this.opened(descriptor, 'fsync');
    if (opened.is === 'code') return;
    if (opened.is === 'device') throw fileError('EINVAL', 'fsync');
    if (opened.is === 'directory') {
      this.#attempt('fsync', '', () => this.#project.prepareDirectory(opened.path));
    }
    const own =
      opened.is === 'file'
        ? opened.file.sync()
        : this.#disk.syncDirectory(this.#project.onDisk(opened.path));
    const parents = this.#project.parentsToSync(opened.path);
    const done =
      parents.length === 0
        ? own
        : Promise.all([own, ...parents.map((parent) => this.#disk.syncDirectory(parent))]);
    await done.catch((error: unknown) => {
      throw asFileError(error, 'fsync', '');
    });
    this.#project.markSynced(opened.path);
  }

  syncNow(descriptor: number): void {
    const opened = this.opened(descriptor, 'fsync');
    if (opened.is === 'code') return;
    if (opened.is === 'device') throw fileError('EINVAL', 'fsync');
    this.#attempt('fsync', '', () => {
      if (opened.is === 'directory') this.#project.prepareDirectory(opened.path);
      this.#inodeOf(opened)?.syncNow();
      for (const parent of this.#project.parentsToSync(opened.path))
        this.#disk.inode?.(parent)?.syncNow();
      this.#project.markSynced(opened.path);
    });
  }

  list(path: PathLike): Dirent[] {
    const absolute = this.absolute(path);
    if (!this.exists(absolute)) throw fileError('ENOENT', 'scandir', absolute);
    if (!this.#isDirectory(absolute)) throw fileError('ENOTDIR', 'scandir', absolute);
    const names = this.#attempt('scandir', absolute, () => this.#project.list(absolute));
    return names.map((name) => {
      const kind = this.#isDirectory(posix.join(absolute, name)) ? 'directory' : 'file';
      return new Dirent(name, absolute, kind);
    });
  }

  makeDirectory(path: PathLike, isRecursive: boolean, mode = 0o777): string | undefined {
    const absolute = this.absolute(path);
    const parent = dirname(absolute);
    if (this.exists(absolute)) {
      if (isRecursive && this.#isDirectory(absolute)) return undefined;
      throw fileError('EEXIST', 'mkdir', absolute);
    }
    if (!isRecursive && parent !== '/tmp' && !this.exists(parent)) {
      throw fileError('ENOENT', 'mkdir', absolute);
    }
    let first = absolute;
    while (isRecursive && !this.exists(dirname(first))) first = dirname(first);
    this.#attempt('mkdir', absolute, () =>
      this.#disk.makeDirectory(this.#project.onDisk(absolute)),
    );
    for (let made = absolute; made.length >= first.length; made = dirname(made))
      this.#created(made, mode);
    return isRecursive ? first : undefined;
  }

  rename(from: PathLike, to: PathLike): void {
    const [source, target] = [this.absolute(from), this.absolute(to)];
    this.#attempt('rename', source, () => {
      this.#project.copyToDisk(source);
      this.#project.prepareDirectory(dirname(target));
      this.#disk.rename(this.#project.onDisk(source), this.#project.onDisk(target));
      if (source !== target) this.#project.hide(source);
      for (const one of [source, target]) this.#touch(this.#inode(dirname(one)));
    });
  }

  unlink(path: PathLike): void {
    const absolute = this.absolute(path);
    if (!this.exists(absolute)) throw fileError('ENOENT', 'unlink', absolute);
    if (this.#isDirectory(absolute)) throw fileError('EISDIR', 'unlink', absolute);
    this.#remove('unlink', absolute);
  }

  removeDirectory(path: PathLike): void {
    const absolute = this.absolute(path);
    if (!this.exists(absolute)) throw fileError('ENOENT', 'rmdir', absolute);
    if (!this.#isDirectory(absolute)) throw fileError('ENOTDIR', 'rmdir', absolute);
    if (this.list(absolute).length > 0) throw fileError('ENOTEMPTY', 'rmdir', absolute);
    this.#remove('rmdir', absolute);
  }

  remove(path: PathLike, { recursive = false, force = false } = {}): void {
    const absolute = this.absolute(path);
    if (!this.exists(absolute)) {
      if (force) return;
      throw fileError('ENOENT', 'rm', absolute);
    }
    if (this.#isDirectory(absolute) && !recursive) {
      throw Object.assign(fileError('EISDIR', 'rm', absolute), { code: 'ERR_FS_EISDIR' });
    }
    this.#remove('rm', absolute);
  }

  #remove(syscall: string, absolute: string): void {
    this.#attempt(syscall, absolute, () => {
      this.#disk.remove(this.#project.onDisk(absolute));
      this.#project.hide(absolute);
      this.#touch(this.#inode(dirname(absolute)));
    });
  }

  #openFile(absolute: string, flags: Flags, mode: number): OpenFile {
    const device = this.#devices.get(absolute);
    if (device !== undefined) return device;
    const path = this.#project.onDisk(absolute);
    const isThere = this.#disk.exists(path);
    if (flags.isExclusive && this.exists(absolute)) throw fileError('EEXIST', 'open', absolute);
    if (this.#isDirectory(absolute)) {
      if (flags.writes) throw fileError('EISDIR', 'open', absolute);
      return { is: 'directory', path: absolute };
    }
    if (flags.needsDirectory && this.exists(absolute)) throw fileError('ENOTDIR', 'open', absolute);
    if (!isThere && this.#project.has(absolute)) {
      if (!flags.writes) return { is: 'code', bytes: readBytes(absolute), position: 0 };
      if (!this.#project.owns(absolute)) throw fileError('EACCES', 'open', absolute);
    }
    return this.#attempt('open', absolute, () => {
      if (flags.creates && dirname(absolute) === '/tmp') this.#disk.makeDirectory('tmp');
      if (flags.creates) this.#project.prepareDirectory(dirname(absolute));
      if (!flags.truncates) this.#project.copyToDisk(absolute);
      const file = this.#disk.open(path, flags.creates);
      if (flags.truncates) file.truncate(0);
      const inode = this.#inode(absolute);
      if (!isThere) this.#created(absolute, mode);
      if (flags.truncates) this.#touch(inode);
      return { is: 'file', path: absolute, file, flags, inode, position: 0 };
    });
  }

  #inode(absolute: string): Inode | undefined {
    return this.#disk.inode?.(this.#project.onDisk(absolute));
  }

  #inodeOf(opened: OpenFile): Inode | undefined {
    if (opened.is === 'file') return opened.inode;
    return opened.is === 'directory' ? this.#inode(opened.path) : undefined;
  }

  #attributes(inode: Inode | undefined): Attributes {
    return attributesOf(this.#disk, inode, this.#nowMs());
  }

  #touch(inode: Inode | undefined): void {
    Object.assign(this.#attributes(inode), { mtimeMs: this.#nowMs(), ctimeMs: this.#nowMs() });
  }

  #created(absolute: string, mode: number): void {
    this.#attributes(this.#inode(absolute)).mode = mode & ~umask;
    this.#touch(this.#inode(dirname(absolute)));
  }

  #isDirectory(absolute: string): boolean {
    const path = this.#project.onDisk(absolute);
    if (path === '' || absolute === '/tmp') return true;
    if (!this.#disk.exists(path)) return this.#project.hasDirectory(absolute);
    try {
      this.#disk.list(path);
      return true;
    } catch {
      return false;
    }
  }

  #attempt<T>(syscall: string, path: string, run: () => T): T {
    try {
      return run();
    } catch (error) {
      throw asFileError(error, syscall, path);
    }
  }
}

function asFileError(error: unknown, syscall: string, path: string): unknown {
  return error instanceof DiskError ? fileError(error.code, syscall, path) : error;
}
