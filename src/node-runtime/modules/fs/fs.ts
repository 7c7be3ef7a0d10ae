/**
 * node:fs and node:fs/promises. A call takes effect when it is made, as in the page cache, and is
 * told in a later event, with each operation in its three forms.
 */

import { promisify } from 'node:util';
import { RefusedError } from '../../loader/refused.ts';
import { defineLazily } from '../../process/globals.ts';
import type { MakeModule, ModuleContext } from '../context.ts';
import { Dir } from './directory.ts';
import { type FileHandle, fileHandleClass } from './file-handle.ts';
import { Files, type PathLike } from './files.ts';
import { constants } from './flags.ts';
import { operations } from './operations.ts';
import { comesInPieces, gathered } from './pieces.ts';
import { Dirent, Stats } from './stats.ts';
import { fileStreamClass } from './streams.ts';

type Call = (...values: unknown[]) => unknown;
type Callback = (error: unknown, ...values: unknown[]) => void;

/** By function: what to do instead. */
const refused: Readonly<Record<string, string>> = {
  link: "copy or rename the file, or open a lock file with 'wx'",
  symlink: 'copy or rename the file',
  readlink: 'the disk has no links; use the path itself',
  watch: 'poll with fs.stat',
  watchFile: 'poll with fs.stat',
  unwatchFile: 'poll with fs.stat',
  cp: 'use fs.readdir and fs.copyFile',
  statfs: 'handle ENOSPC when you write',
  openAsBlob: 'make a Blob from fs.readFile',
};

function refusals(module: string, suffix = ''): object {
  const calls = Object.entries(refused).map(([name, advice]) => [
    name + suffix,
    () => {
      throw new RefusedError(`node:${module}.${name}${suffix}`, advice);
    },
  ]);
  return Object.fromEntries(calls);
}

/** Both modules share open files, so both are made at once. */
const made = new WeakMap<object, { fs: object; promises: object }>();

export const makeFs: MakeModule = (context) => both(context).fs;
export const makeFsPromises: MakeModule = (context) => both(context).promises;

function both(context: ModuleContext): { fs: object; promises: object } {
  const known = made.get(context);
  if (known !== undefined) return known;
  const files = new Files(context);
  const all = operations(files, context) as Record<string, Call>;
  const promises = promising(context, files, all);
  const fs: Record<string, unknown> = { ...calling(context, files, all), promises };
  for (const name of ['ReadStream', 'WriteStream'] as const) {
    defineLazily(fs, name, () => fileStreamClass(context, name));
    defineLazily(fs, `File${name}`, () => fs[name]);
    fs[`create${name}`] = (...values: unknown[]) => Reflect.construct(fs[name] as Call, values);
  }
  made.set(context, { fs, promises });
  return { fs, promises };
}

/** The forms that block and those that call back. */
function calling(context: ModuleContext, files: Files, all: Record<string, Call>) {
  const { realm } = context;
  const members: Record<string, unknown> = { constants, ...constants, Stats, Dirent, Dir };
  const told = (run: () => unknown, tell: (callback: Callback, value: unknown) => void) => {
    return (callback: Callback): void => {
      try {
        const value = run();
        realm.later(() => tell(callback, value));
      } catch (error) {
        if (error instanceof TypeError || error instanceof RangeError) throw error;
        realm.later(() => callback(error));
      }
    };
  };
  for (const [name, run] of Object.entries(all)) {
    members[`${name}Sync`] = run;
    members[name] = (...values: unknown[]) => {
      const callback = name === 'close' && values[1] === undefined ? rethrow : callbackIn(values);
      if (name === 'read' && values.length < 3 && !ArrayBuffer.isView(values[1])) {
        values.splice(1, 0, (values[1] as { buffer?: unknown })?.buffer ?? Buffer.alloc(16_384));
      }
      const buffer = values[1];
      const tell = /^(read|write)v?$/.test(name)
        ? (call: Callback, count: unknown) => call(null, count, buffer)
        : (call: Callback, value: unknown) =>
            value === undefined ? call(null) : call(null, value);
      told(() => run(...values), tell)(callback);
    };
  }
  for (const name of ['fsync', 'fdatasync']) {
    members[name] = (descriptor: number, callback: Callback) => {
      const release = realm.beginOperation();
      const end = (error: unknown): void =>
        realm.nextTick(() => {
          release();
          callback(error);
        });
      files.sync(descriptor).then(() => end(null), end);
    };
    members[`${name}Sync`] = (descriptor: number) => files.syncNow(descriptor);
  }
  const exists = (path: PathLike): boolean => {
    try {
      return files.exists(path);
    } catch {
      return false;
    }
  };
  members.existsSync = exists;
  members.exists = (path: PathLike, callback: (isThere: boolean) => void) => {
    const isThere = exists(path);
    realm.later(() => callback(isThere));
  };
  promisesOfSeveral(members as Record<string, Call>);
  const realpath = members.realpath as Record<string, unknown>;
  realpath.native = realpath;
  (members.realpathSync as unknown as Record<string, unknown>).native = members.realpathSync;
  delete members.mkdtempDisposable;
  return { ...members, ...refusals('fs'), ...refusals('fs', 'Sync') };
}

/** What util.promisify makes of functions that call back with several values or with no error. */
function promisesOfSeveral(members: Record<string, Call>): void {
  const define = (name: string, promised: Call): void =>
    void Object.defineProperty(members[name], promisify.custom, { value: promised });
  define('exists', (path) => new Promise((resolve) => members.exists?.(path, resolve)));
  const counts = { read: 'bytesRead', write: 'bytesWritten', readv: 'bytesRead' };
  for (const [name, count] of Object.entries({ ...counts, writev: 'bytesWritten' })) {
    const result = name.endsWith('v') ? 'buffers' : 'buffer';
    define(
      name,
      (...values) =>
        new Promise((resolve, reject) => {
          members[name]?.(...values, (error: unknown, done: number, buffer: unknown) =>
            error === null ? resolve({ [count]: done, [result]: buffer }) : reject(error),
          );
        }),
    );
  }
}

function rethrow(error: unknown): void {
  if (error) throw error;
}

function callbackIn(values: unknown[]): Callback {
  const callback = values.pop();
  if (typeof callback === 'function') return callback as Callback;
  throw Object.assign(new TypeError('The "cb" argument must be of type function'), {
    code: 'ERR_INVALID_ARG_TYPE',
  });
}

function promising(context: ModuleContext, files: Files, all: Record<string, Call>): object {
  const { realm } = context;
  const FileHandleOf = fileHandleClass(context, files, all);
  const members: Record<string, unknown> = { constants };
  for (const [name, run] of Object.entries(all)) {
    if (name.startsWith('f') || /^(read|write)v?$|^close$/.test(name)) continue;
    members[name] = async (...values: unknown[]) => {
      const [target, ...rest] = values;
      const given = [descriptorOf(target), ...rest];
      try {
        const value = run(...given);
        await realm.passed();
        return value;
      } catch (error) {
        await realm.passed();
        throw error;
      }
    };
  }
  for (const name of ['writeFile', 'appendFile']) {
    const whole = members[name] as (...values: unknown[]) => Promise<void>;
    members[name] = async (target: unknown, data: unknown, ...options: unknown[]) =>
      whole(target, comesInPieces(data) ? await gathered(data) : data, ...options);
  }
  const { glob, mkdtempDisposable, rm } = members as Record<
    string,
    (...values: unknown[]) => Promise<unknown>
  >;
  members.glob = async function* (...values: unknown[]) {
    yield* (await glob!(...values)) as unknown[];
  };
  members.mkdtempDisposable = async (prefix: string) => {
    const { path } = (await mkdtempDisposable!(prefix)) as { path: string };
    const absolute = files.absolute(path);
    const remove = (): Promise<unknown> => rm!(absolute, { recursive: true, force: true });
    return { path, remove, [Symbol.asyncDispose]: remove };
  };
  members.open = async (
    path: PathLike,
    flags?: string | number,
    mode?: unknown,
  ): Promise<FileHandle> => {
    await realm.passed();
    return new FileHandleOf(files.open(path, flags, mode));
  };
  return { ...members, ...refusals('fs/promises') };
}

/** A file handle stands for its file. */
const descriptorOf = (target: unknown): unknown =>
  typeof target === 'object' && target !== null && 'fd' in target ? target.fd : target;
