/**
 * The functions of node:fs in their synchronous form, by name. The forms that call back and those
 * that promise are made of them, see fs.ts.
 */

import { posix } from 'node:path';
import {
  abortError,
  checkInteger,
  checkType,
  invalidType,
  invalidValue,
  viewOf,
} from '../arguments.ts';
import { codedError, type ModuleContext } from '../context.ts';
import { refuseOptions } from '../refusals.ts';
import { Dir } from './directory.ts';
import { type Files, fileError, type PathLike } from './files.ts';
import { modeOf } from './flags.ts';
import { type GlobOptions, glob } from './glob.ts';
import { Dirent, withOptions } from './stats.ts';

export type Operation = (...values: never[]) => unknown;
type Target = PathLike | number;
type Data = string | Uint8Array;
interface ReadOptions {
  readonly encoding?: BufferEncoding | null;
  readonly flag?: string;
  readonly mode?: unknown;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
}
type Encoding = BufferEncoding | ReadOptions | null | undefined;
interface ListOptions extends ReadOptions {
  readonly withFileTypes?: boolean;
  readonly recursive?: boolean;
}

const wholeFile = 2 ** 40;
/** COPYFILE_EXCL: a file that is there is not copied over. */
const copyExclusively = 1;

function wholeFiles(files: Files) {
  const onDescriptor = <T>(
    target: Target,
    usualFlag: string,
    options: Encoding,
    run: (descriptor: number) => T,
  ): T => {
    const { flag, mode, signal } = optionsIn(options);
    if (signal?.aborted) throw abortError(signal);
    if (typeof target === 'number') return run(target);
    const descriptor = files.open(target, flag || usualFlag, mode);
    try {
      return run(descriptor);
    } finally {
      files.close(descriptor);
    }
  };
  const readFile = (target: Target, options?: Encoding): Buffer | string => {
    refuseOptions('fs.readFile', options, { buffer: 'use the buffer that it returns' });
    return onDescriptor(target, 'r', options, (descriptor) =>
      encoded(files.read(descriptor, wholeFile, null), options),
    );
  };
  /** To an open file it writes from where that stands, and leaves what was there before. */
  const put = (flag: string) => (target: Target, data: Data, options?: Encoding) => {
    const bytes = bytesOf(data, encodingIn(options));
    onDescriptor(target, flag, options, (descriptor) => {
      files.write(descriptor, bytes, null);
      if (optionsIn(options).flush) files.syncNow(descriptor);
    });
  };
  return { onDescriptor, readFile, put };
}

export function operations(
  files: Files,
  { chance, realm }: ModuleContext,
): Record<string, Operation> {
  const { onDescriptor, readFile, put } = wholeFiles(files);
  const mkdtemp = (prefix: string): string => {
    const path = prefix + chance.uuid().slice(0, 6);
    files.makeDirectory(path, false, 0o700);
    return path;
  };
  const statOr =
    (syscall: string) =>
    (path: PathLike, options?: { throwIfNoEntry?: boolean; bigint?: boolean }) =>
      options?.throwIfNoEntry === false && !files.exists(path)
        ? undefined
        : withOptions(files.stat(path, syscall), options);
  return namingPathsAsGiven({
    ...onDescriptors(files),
    readFile,
    writeFile: put('w'),
    appendFile: put('a'),
    readdir: lister(files),
    opendir: (path: PathLike, options?: ListOptions) =>
      new Dir(realm, path, lister(files)(path, { ...options, withFileTypes: true })),
    stat: statOr('stat'),
    lstat: statOr('lstat'),
    open: (path: PathLike, flags?: string | number, mode?: unknown) =>
      files.open(path, flags, mode),
    mkdir: (path: PathLike, given?: { recursive?: boolean; mode?: unknown } | number) => {
      const options = typeof given === 'object' ? given : { mode: given };
      return files.makeDirectory(path, options?.recursive === true, modeOf(options?.mode ?? 0o777));
    },
    mkdtemp,
    mkdtempDisposable: (prefix: string) => {
      const path = mkdtemp(prefix);
      const absolute = files.absolute(path);
      const remove = (): void => files.remove(absolute, { recursive: true, force: true });
      return { path, remove, [Symbol.dispose]: remove };
    },
    glob: (patterns: string, options?: GlobOptions) => glob(files, patterns, options),
    rename: (from: PathLike, to: PathLike) => files.rename(from, to),
    unlink: (path: PathLike) => files.unlink(path),
    rmdir: (path: PathLike, options?: { recursive?: boolean }) =>
      options?.recursive === true && files.stat(path).isDirectory()
        ? files.remove(path, options)
        : files.removeDirectory(path),
    rm: (path: PathLike, options?: object) => files.remove(path, options),
    truncate: (path: PathLike, size = 0) =>
      onDescriptor(path, 'r+', null, (descriptor) => files.truncate(descriptor, size)),
    copyFile: (from: PathLike, to: PathLike, mode = 0) => {
      const flag = (mode & copyExclusively) === 0 ? 'w' : 'wx';
      put(flag)(to, readFile(from) as Buffer, { mode: files.stat(from).mode });
    },
    access: (path: PathLike) => {
      if (!files.exists(path)) throw fileError('ENOENT', 'access', files.absolute(path));
    },
    realpath: (path: PathLike) => {
      files.stat(path, 'realpath');
      return files.absolute(path);
    },
    ...changes(files),
  });
}

/** As in Node, an error names a relative path as it was given, without the project's location. */
function namingPathsAsGiven(all: Record<string, Operation>): Record<string, Operation> {
  const named =
    (run: Operation): Operation =>
    (...values) => {
      try {
        return run(...values);
      } catch (error) {
        const [given] = values as unknown[];
        const { code, syscall, path } = error as NodeJS.ErrnoException;
        const isRelative = typeof given === 'string' && !given.startsWith('/');
        if (!isRelative || !code || !syscall || !path?.endsWith(posix.basename(given))) throw error;
        if (code.startsWith('ERR_')) throw error;
        throw fileError(code, syscall, given);
      }
    };
  return Object.fromEntries(Object.entries(all).map(([name, run]) => [name, named(run)]));
}

/** chmod, chown and utimes, each also for a descriptor and for a link. */
function changes(files: Files): Record<string, Operation> {
  const id = (name: string, value: unknown): object =>
    checkInteger(name, value, -1, 2 ** 32 - 1) < 0 ? {} : { [name]: value };
  const ms = (time: unknown): number => {
    if (!Number.isFinite(Number(time))) throw invalidType('time', 'a Date or seconds', time);
    return Number(time) * (time instanceof Date ? 1 : 1000);
  };
  const kinds: Record<string, (first: unknown, second: unknown) => object> = {
    chmod: (mode) => ({ mode: modeOf(mode) }),
    chown: (uid, gid) => ({ ...id('uid', uid), ...id('gid', gid) }),
    utimes: (atime, mtime) => ({ atimeMs: ms(atime), mtimeMs: ms(mtime) }),
  };
  const all: Record<string, Operation> = {};
  for (const [name, parse] of Object.entries(kinds)) {
    all[name] = (path: PathLike, first, second) =>
      files.change(files.absolute(path), name, parse(first, second));
    all[`l${name}`] = all[name];
    all[`f${name}`] = (descriptor: number, first, second) => {
      checkType('fd', descriptor, 'number');
      files.change(descriptor, `f${name}`, parse(first, second));
    };
  }
  return all;
}

function lister(files: Files): (path: PathLike, options?: ListOptions) => unknown[] {
  const list = (path: PathLike, options?: Encoding | ListOptions): unknown[] => {
    const { withFileTypes = false, recursive = false } = (options ?? {}) as ListOptions;
    const found = files.list(path).flatMap((entry) => {
      if (!recursive || !entry.isDirectory()) return [entry];
      const inside = posix.join(entry.parentPath, entry.name);
      return [entry, ...(list(inside, { withFileTypes: true, recursive }) as (typeof entry)[])];
    });
    const base = files.absolute(path);
    if (withFileTypes) {
      if (typeof path !== 'string' || path === base) return found;
      return found.map(
        (entry) =>
          new Dirent(
            entry.name,
            posix.join(path, posix.relative(base, entry.parentPath)),
            entry.isFile() ? 'file' : 'directory',
          ),
      );
    }
    const encoding: string = encodingIn(options) ?? 'utf8';
    return found
      .map(({ name, parentPath }) =>
        Buffer.from(posix.relative(base, posix.join(parentPath, name))),
      )
      .map((name) => encoded(name, encoding as BufferEncoding));
  };
  return list;
}

function onDescriptors(files: Files): Record<string, Operation> {
  return {
    close: (descriptor: number) => files.close(descriptor),
    fstat: (descriptor: number, options?: object) => withOptions(files.fstat(descriptor), options),
    ftruncate: (descriptor: number, size?: number) => files.truncate(descriptor, size),
    read: (descriptor: number, target: Uint8Array, ...values: unknown[]) =>
      readInto(files, descriptor, target, values),
    write: (descriptor: number, data: Data, ...values: unknown[]) =>
      writeFrom(files, descriptor, data, values),
    readv: (descriptor: number, targets: readonly Uint8Array[], position: number | null = null) => {
      let total = 0;
      for (const target of targets) {
        const at = position === null ? null : position + total;
        total += readInto(files, descriptor, target, [0, target.length, at]);
      }
      return total;
    },
    writev: (descriptor: number, parts: readonly Uint8Array[], position: number | null = null) =>
      files.write(descriptor, Buffer.concat(parts), positionOf(position)),
  };
}

/** `(offset?, length?, position?)` or `({ offset, length, position })`. */
function readInto(
  files: Files,
  descriptor: number,
  target: Uint8Array,
  values: readonly unknown[],
): number {
  const [view, position] = rangeOf(target, values);
  const bytes = files.read(descriptor, view.length, position);
  view.set(bytes);
  return bytes.length;
}

type RangeOptions = Partial<Record<'offset' | 'length' | 'position', unknown>>;

/** `(bytes, offset?, length?, position?)` or `(text, position?, encoding?)`. */
function writeFrom(
  files: Files,
  descriptor: number,
  data: Data,
  values: readonly unknown[],
): number {
  if (typeof data !== 'string') return files.write(descriptor, ...rangeOf(data, values));
  return files.write(descriptor, bytesOf(data, values[1] as BufferEncoding), positionOf(values[0]));
}

function optionsIn(given: Encoding): ReadOptions {
  const options = typeof given === 'string' ? { encoding: given } : (given ?? {});
  const encoding: string = options.encoding || 'buffer';
  if (encoding === 'buffer' || Buffer.isEncoding(encoding)) return options;
  throw invalidValue('encoding', encoding, 'is invalid encoding');
}

const encodingIn = (options: Encoding): ReadOptions['encoding'] => optionsIn(options).encoding;

/** Anything but a number from 0 on means the descriptor's own position. */
const positionOf = (given: unknown): number | null =>
  (typeof given === 'number' || typeof given === 'bigint') && given >= 0 ? Number(given) : null;

function rangeOf(buffer: unknown, values: readonly unknown[]): [Uint8Array, number | null] {
  if (!ArrayBuffer.isView(buffer))
    throw invalidType('buffer', 'an instance of Buffer, TypedArray, or DataView', buffer);
  const [first, second, third] = values;
  const range: RangeOptions =
    typeof first === 'object' && first !== null
      ? first
      : { offset: first, length: second, position: third };
  const offset = checkInteger('offset', range.offset ?? 0, 0, buffer.byteLength);
  const room = buffer.byteLength - offset;
  const length = checkInteger('length', range.length ?? room, 0, room);
  return [viewOf(buffer).subarray(offset, offset + length), positionOf(range.position)];
}

function encoded(bytes: Uint8Array, options: Encoding): Buffer | string {
  const copy = Buffer.from(bytes);
  const encoding = encodingIn(options);
  return encoding === undefined || encoding === null || (encoding as string) === 'buffer'
    ? copy
    : copy.toString(encoding);
}

function bytesOf(data: Data, encoding: BufferEncoding | null | undefined): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, encoding ?? 'utf8');
  if (!ArrayBuffer.isView(data)) {
    const message = 'The "data" argument must be of type string or an instance of Buffer';
    throw codedError('ERR_INVALID_ARG_TYPE', message, {}, TypeError);
  }
  return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
}
