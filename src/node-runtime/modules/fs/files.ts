/**
 * What node:fs does, in its synchronous form, on the disk of the simulated machine. The files of
 * the project and of loaded packages show through it (project-files.ts).
 * Times, owners and modes are not kept.
 */
import { dirname, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Disk, DiskError, type DiskFile } from '../../../host/disk.ts';
import { isFile, readBytes } from '../../loader/package-files.ts';
import { type ModuleContext, systemError } from '../context.ts';
import { devicesOf, standardDevices } from './devices.ts';
import { ProjectFiles } from './project-files.ts';
import { Dirent, Stats } from './stats.ts';

export type PathLike = string | Uint8Array | URL;

/** What an open file is: of the disk, a directory of it, or a file of a package. */
export type OpenFile =
  | {
      readonly is: 'file';
      readonly path: string;
      readonly file: DiskFile;
      readonly writes: boolean;
      readonly appends: boolean;
      position: number;
    }
  | { readonly is: 'directory'; readonly path: string }
  | { readonly is: 'device'; readonly write: (bytes: Uint8Array) => void }
  | { readonly is: 'code'; readonly bytes: Uint8Array; position: number };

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
  #nextDescriptor = 3;

  constructor({ host, loader, process, project, realm }: ModuleContext) {
    this.#devices = devicesOf(realm);
    for (const [descriptor, path] of standardDevices.entries()) {
      this.#open.set(descriptor, this.#devices.get(path) as OpenFile);
    }
    this.#disk = host.disk;
    this.#project = new ProjectFiles(host.disk, project.root, loader.packages);
    this.#cwd = () => process.cwd();
  }

  absolute(path: PathLike): string {
    const text = path instanceof URL ? fileURLToPath(path) : path.toString();
    return this.#project.resolve(this.#cwd(), text);
  }

  exists(path: PathLike): boolean {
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
    if (this.#devices.has(absolute)) return new Stats('device', 0);
    if (
      this.#disk.exists(this.#project.onDisk(absolute)) ||
      absolute === '/' ||
      absolute === '/tmp'
    ) {
      if (this.#isDirectory(absolute)) return new Stats('directory', 4096);
      return this.#attempt(syscall, absolute, () => {
        const file = this.#disk.open(this.#project.onDisk(absolute));
        const size = file.size();
        file.close();
        return new Stats('file', size);
      });
    }
    if (!this.#project.has(absolute)) throw fileError('ENOENT', syscall, absolute);
    return isFile(absolute)
      ? new Stats('file', readBytes(absolute).length)
      : new Stats('directory', 4096);
  }

  open(path: PathLike, flags: string | number = 'r'): number {
    const opened = this.#openFile(this.absolute(path), flagsOf(flags));
    const descriptor = this.#nextDescriptor++;
    this.#open.set(descriptor, opened);
    return descriptor;
  }

  close(descriptor: number): void {
    const opened = this.opened(descriptor, 'close');
    if (opened.is === 'file') opened.file.close();
    this.#open.delete(descriptor);
  }

  opened(descriptor: number, syscall: string): OpenFile {
    const opened = this.#open.get(descriptor);
    if (opened === undefined) throw fileError('EBADF', syscall);
    return opened;
  }

  /** Reads from a place, or from where the file stands; gives the bytes that there are. */
  read(descriptor: number, length: number, position: number | null): Uint8Array {
    const opened = this.opened(descriptor, 'read');
    if (opened.is === 'directory') throw fileError('EISDIR', 'read');
    if (opened.is === 'device') return new Uint8Array();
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
    if (opened.is !== 'file' || !opened.writes) throw fileError('EBADF', 'write');
    const { file, appends } = opened;
    const at = appends ? file.size() : (position ?? opened.position);
    this.#attempt('write', '', () => file.write(at, bytes));
    if (position === null || appends) opened.position = at + bytes.length;
    return bytes.length;
  }

  truncate(descriptor: number, size = 0): void {
    const opened = this.opened(descriptor, 'ftruncate');
    if (opened.is !== 'file') throw fileError('EINVAL', 'ftruncate');
    this.#attempt('ftruncate', '', () => opened.file.truncate(size));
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

  makeDirectory(path: PathLike, isRecursive: boolean): string | undefined {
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
    return isRecursive ? first : undefined;
  }

  rename(from: PathLike, to: PathLike): void {
    const [source, target] = [this.absolute(from), this.absolute(to)];
    this.#attempt('rename', source, () => {
      this.#project.copyToDisk(source);
      this.#project.prepareDirectory(dirname(target));
      this.#disk.rename(this.#project.onDisk(source), this.#project.onDisk(target));
      if (source !== target) this.#project.hide(source);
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
    if (this.#isDirectory(absolute) && !recursive) throw fileError('EISDIR', 'rm', absolute);
    this.#remove('rm', absolute);
  }

  #remove(syscall: string, absolute: string): void {
    this.#attempt(syscall, absolute, () => {
      this.#disk.remove(this.#project.onDisk(absolute));
      this.#project.hide(absolute);
    });
  }

  #openFile(absolute: string, flags: Flags): OpenFile {
    const device = this.#devices.get(absolute);
    if (device !== undefined) return device;
    const path = this.#project.onDisk(absolute);
    const isThere = this.#disk.exists(path);
    if (flags.isExclusive && this.exists(absolute)) throw fileError('EEXIST', 'open', absolute);
    if (this.#isDirectory(absolute)) {
      if (flags.writes) throw fileError('EISDIR', 'open', absolute);
      return { is: 'directory', path: absolute };
    }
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
      const { writes, appends } = flags;
      return { is: 'file', path: absolute, file, writes, appends, position: 0 };
    });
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

interface Flags {
  readonly writes: boolean;
  readonly creates: boolean;
  readonly truncates: boolean;
  readonly appends: boolean;
  readonly isExclusive: boolean;
}

const bits = {
  writeOnly: 1,
  readWrite: 2,
  create: 64,
  exclusive: 128,
  truncate: 512,
  append: 1024,
};

function flagsOf(flags: string | number): Flags {
  if (typeof flags === 'number') {
    return {
      writes: (flags & (bits.writeOnly | bits.readWrite)) !== 0,
      creates: (flags & bits.create) !== 0,
      truncates: (flags & bits.truncate) !== 0,
      appends: (flags & bits.append) !== 0,
      isExclusive: (flags & bits.exclusive) !== 0,
    };
  }
  const [first] = flags;
  return {
    writes: first !== 'r' || flags.includes('+'),
    creates: first !== 'r',
    truncates: first === 'w',
    appends: first === 'a',
    isExclusive: flags.includes('x'),
  };
}
