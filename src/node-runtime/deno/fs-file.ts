/** `Deno.FsFile`: an open file of the simulated disk, or a standard stream. */
import type * as Fs from 'node:fs';
import type { ModuleContext } from '../modules/context.ts';
import { refusedMembers } from '../runtimes/unsupported.ts';
import type { DenoErrors } from './errors.ts';
import { Resource, settleLater } from './resource.ts';

export function fileInfo(stats: Fs.Stats): object {
  const { size, mtime, atime, birthtime, ctime, dev, ino, mode, nlink, uid, gid, rdev } = stats;
  return {
    ...{ isFile: stats.isFile(), isDirectory: stats.isDirectory(), isSymlink: false },
    ...{ size, mtime, atime, birthtime, ctime, dev, ino, mode, nlink, uid, gid, rdev },
    ...{ blksize: stats.blksize, blocks: stats.blocks, isCharDevice: stats.isCharacterDevice() },
    ...{ isBlockDevice: false, isFifo: false, isSocket: false },
  };
}

export class FsFile extends Resource {
  readonly #context: ModuleContext;
  readonly #errors: DenoErrors;
  readonly #appends: boolean;
  #descriptor: number | null;
  #position = 0;

  constructor(context: ModuleContext, errors: DenoErrors, descriptor: number, appends = false) {
    super(context);
    this.#context = context;
    this.#errors = errors;
    this.#descriptor = descriptor;
    this.#appends = appends;
    const locks = 'lock lockSync tryLock tryLockSync unlock unlockSync';
    Object.assign(this, refusedMembers('Deno.FsFile', [[locks, 'a machine runs one process']]));
  }

  readSync(target: Uint8Array): number | null {
    if (target.length === 0) return 0;
    const count = this.#call((fs, fd) => fs.readSync(fd, target, 0, target.length, this.#position));
    this.#position += count;
    return count === 0 ? null : count;
  }

  writeSync(bytes: Uint8Array): number {
    const count = this.#call((fs, fd) => fs.writeSync(fd, bytes, 0, bytes.length, this.#position));
    this.#position = this.#appends ? this.#size() : this.#position + count;
    return count;
  }

  seekSync(offset: number | bigint, whence: number): number {
    const position = [0, this.#position, this.#size()][whence]! + Number(offset);
    if (!(position >= 0)) throw this.#errors.from({ code: 'EINVAL', errno: -22 });
    this.#position = position;
    return position;
  }

  statSync = (): object => fileInfo(this.#call((fs, fd) => fs.fstatSync(fd)));
  truncateSync = (size = 0): void => this.#call((fs, fd) => fs.ftruncateSync(fd, size));
  syncSync = (): void => this.#call((fs, fd) => fs.fsyncSync(fd));
  syncDataSync = (): void => this.syncSync();
  utimeSync = (accessed: Fs.TimeLike, modified: Fs.TimeLike): void =>
    this.#call((fs, fd) => fs.futimesSync(fd, accessed, modified));
  isTerminal = (): boolean => false;

  read = (target: Uint8Array) => this.#later(() => this.readSync(target));
  write = (bytes: Uint8Array) => this.#later(() => this.writeSync(bytes));
  seek = (offset: number, whence: number) => this.#later(() => this.seekSync(offset, whence));
  stat = () => this.#later(this.statSync);
  truncate = (size?: number) => this.#later(() => this.truncateSync(size));
  utime = (accessed: Fs.TimeLike, modified: Fs.TimeLike) =>
    this.#later(() => this.utimeSync(accessed, modified));
  syncData = (): Promise<void> => this.sync();

  sync(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#call((fs, fd) =>
        fs.fsync(fd, (error) => (error ? reject(this.#errors.from(error)) : resolve())),
      );
    });
  }

  close(): void {
    this.#call((fs, fd) => fs.closeSync(fd));
    this.#descriptor = null;
  }

  [Symbol.dispose](): void {
    if (this.#descriptor !== null) this.close();
  }

  #size(): number {
    return this.#call((fs, fd) => fs.fstatSync(fd).size);
  }

  #later<T>(run: () => T): Promise<T> {
    return settleLater(this.#context, run);
  }

  #call<T>(run: (fs: typeof Fs, descriptor: number) => T): T {
    const descriptor = this.#descriptor;
    if (descriptor === null) throw this.#errors.make('BadResource', 'Bad resource ID');
    return this.#errors.translating(() => run(this.#context.module('fs') as typeof Fs, descriptor));
  }
}
