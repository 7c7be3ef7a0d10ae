/** Deno's file functions, on the simulated node:fs. */
import type * as Fs from 'node:fs';
import { fileURLToPath } from '../../base/paths.ts';
import type { ModuleContext } from '../modules/context.ts';
import type { DenoErrors } from './errors.ts';
import { FsFile, fileInfo } from './fs-file.ts';
import { settleLater } from './resource.ts';

type Path = string | URL;
type Data = string | Uint8Array;
type Call = (...values: never[]) => unknown;

interface OpenOptions {
  readonly read?: boolean;
  readonly write?: boolean;
  readonly append?: boolean;
  readonly truncate?: boolean;
  readonly create?: boolean;
  readonly createNew?: boolean;
  readonly mode?: number;
  readonly signal?: AbortSignal;
}

interface TempOptions {
  readonly dir?: string;
  readonly prefix?: string;
  readonly suffix?: string;
}

/** How an error names a call, where that is not the function's name in lower case. */
const callNames: Readonly<Record<string, string>> = {
  ...{ readTextFile: 'readfile', writeTextFile: 'writefile', create: 'open', copyFile: 'copy' },
};

export function fileFunctions(context: ModuleContext, errors: DenoErrors): object {
  const members: Record<string, (...values: unknown[]) => unknown> = {};
  const later = <T>(run: () => T): Promise<T> => settleLater(context, run);
  for (const [name, run] of Object.entries(blockingCalls(context, errors))) {
    const sync = (...values: unknown[]): unknown => {
      const paths = values.slice(0, name === 'rename' || name === 'copyFile' ? 2 : 1).map(quoted);
      const about = `${callNames[name] ?? name.toLowerCase()} ${paths.join(' -> ')}`;
      return errors.translating(() => run(...(values as never[])), about);
    };
    members[`${name}Sync`] = sync;
    members[name] = (...values) =>
      later(() => {
        (values.at(-1) as OpenOptions | undefined)?.signal?.throwIfAborted();
        return sync(...values);
      });
  }
  const { readDir, open } = members;
  members.readDir = (path) => ({
    async *[Symbol.asyncIterator]() {
      yield* (await readDir!(path)) as Iterable<object>;
    },
  });
  for (const name of ['writeFile', 'writeTextFile']) {
    const whole = members[name]!;
    members[name] = async (path, data, options) => {
      if (typeof data === 'string' || ArrayBuffer.isView(data)) return whole(path, data, options);
      const file = (await open!(path, writing(options as OpenOptions))) as FsFile;
      try {
        for await (const part of data as AsyncIterable<Data>) await file.write(Buffer.from(part));
        return undefined;
      } finally {
        file.close();
      }
    };
  }
  return members;
}

const quoted = (path: unknown): string => `'${path instanceof URL ? fileURLToPath(path) : path}'`;

const writing = (options: OpenOptions = {}): OpenOptions => ({
  ...options,
  ...{ write: true, create: options.create ?? true, truncate: options.append !== true },
});

function blockingCalls(context: ModuleContext, errors: DenoErrors): Record<string, Call> {
  const fs = context.module('fs') as typeof Fs;
  const open = (path: Path, options: OpenOptions = { read: true }): FsFile =>
    new FsFile(
      context,
      errors,
      fs.openSync(path, flagsOf(fs, options), options.mode),
      options.append,
    );
  const write = (path: Path, data: Data, options?: OpenOptions): void =>
    fs.writeFileSync(path, data, {
      flag: flagsOf(fs, writing(options)) as never,
      mode: options?.mode,
    });
  const temporary =
    (make: (path: string) => void) =>
    ({ dir = '/tmp', prefix = '', suffix = '' }: TempOptions = {}): string => {
      const path = `${dir}/${prefix}${context.chance.uuid().slice(0, 8)}${suffix}`;
      make(path);
      return path;
    };
  return {
    open,
    create: (path: Path) => open(path, writing({ read: true })),
    readFile: (path: Path) => new Uint8Array(fs.readFileSync(path)),
    readTextFile: (path: Path) => fs.readFileSync(path, 'utf8'),
    writeFile: write,
    writeTextFile: write,
    readDir: (path: Path) =>
      fs
        .readdirSync(path, { withFileTypes: true })
        .map((one) => ({
          name: one.name,
          isFile: one.isFile(),
          isDirectory: one.isDirectory(),
          isSymlink: false,
        }))
        .values(),
    mkdir: (path: Path, options?: Fs.MakeDirectoryOptions) => void fs.mkdirSync(path, options),
    remove(path: Path, { recursive = false }: { recursive?: boolean } = {}) {
      if (fs.statSync(path).isDirectory() && !recursive) fs.rmdirSync(path);
      else fs.rmSync(path, { recursive });
    },
    rename: fs.renameSync,
    copyFile: (from: Path, to: Path) => fs.copyFileSync(from, to),
    stat: (path: Path) => fileInfo(fs.statSync(path)),
    lstat: (path: Path) => fileInfo(fs.lstatSync(path)),
    realPath: (path: Path) => fs.realpathSync(path),
    truncate: fs.truncateSync,
    chmod: fs.chmodSync,
    chown: (path: Path, user?: number, group?: number) =>
      fs.chownSync(path, user ?? -1, group ?? -1),
    utime: fs.utimesSync,
    makeTempDir: temporary((path) => fs.mkdirSync(path)),
    makeTempFile: temporary((path) => fs.writeFileSync(path, '')),
  };
}

function flagsOf({ constants }: typeof Fs, options: OpenOptions): number {
  const { read, write, append, truncate, create, createNew } = options;
  if (!write && !append && (truncate || create || createNew)) {
    throw new Error(`'${truncate ? 'truncate' : 'create'}' option requires 'write' to be true`);
  }
  const access = read ? constants.O_RDWR : constants.O_WRONLY;
  return (
    (write || append ? access : constants.O_RDONLY) |
    (append ? constants.O_APPEND : 0) |
    (truncate ? constants.O_TRUNC : 0) |
    (create || createNew ? constants.O_CREAT : 0) |
    (createNew ? constants.O_EXCL : 0)
  );
}
