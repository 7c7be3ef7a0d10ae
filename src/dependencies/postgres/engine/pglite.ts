/** Starts PGlite on given files. These are the parts of its internals that Ordeal relies on. */
import {
  compileWasm,
  loadEmscripten,
  type Surroundings,
  type WasmMemory,
} from '../../../node-runtime/emscripten.ts';
import { readBytes } from '../../../node-runtime/loader/package-files.ts';
import { peerDirectory } from '../../../services/machines/packages.ts';

/** A dependency at an exact version. Not an alias, which Deno cannot read from npm's lock file. */
export const pglitePackage = '@electric-sql/pglite';
export const dataPath = '/pglite/data';

/** By relative path, parents first. Null is a directory. */
export type Files = Map<string, Uint8Array | null>;

type Operations = Record<string, (...values: never[]) => unknown>;

/** A file or directory of Emscripten's in-memory file system. */
export interface FsNode {
  readonly name: string;
  readonly parent: FsNode;
  readonly mode: number;
  contents: Uint8Array & Record<string, FsNode>;
  usedBytes: number;
  readonly node_ops: Operations;
  readonly stream_ops: Operations;
}

export interface FileSystem {
  mkdirTree(path: string, mode?: number): void;
  create(path: string, mode: number): FsNode;
  writeFile(path: string, text: string): void;
  lookupPath(path: string): { node: FsNode };
  getPath(node: FsNode): string;
  isDir(mode: number): boolean;
}

export interface WasmModule {
  readonly FS: FileSystem;
  readonly HEAPU8: Uint8Array;
  addFunction(callback: (...values: number[]) => unknown, signature: string): number;
  UTF8ToString(address: number): string;
  stringToUTF8OnStack(text: string): number;
  stackSave(): number;
  stackRestore(address: number): void;
}

export interface Started {
  readonly module: WasmModule;
  /** PostgreSQL's C functions and the addresses of its variables, by name. */
  readonly exports: Record<string, unknown>;
  /** Gives its memory to the next instance. This one must never run again. */
  dispose(): void;
}

export interface StartOptions extends Omit<Surroundings, 'onInstance' | 'memory'> {
  /** Fills the file system. Without it, `initdb` runs. */
  prepare?(fs: FileSystem): void;
  log(line: string): void;
}

interface PGliteClass {
  readonly defaultStartParams: string[];
  readonly prototype: object;
  create(options: object): Promise<{ Module: WasmModule }>;
}

/** `fdatasync` does nothing in this build. */
const settings = ['wal_sync_method=fsync', 'shared_buffers=16MB', 'log_line_prefix='];

export const pgliteFile = (name: string): string => `${peerDirectory(pglitePackage)}/dist/${name}`;

let bundle: ArrayBuffer | undefined;
/** The engine's caches keep an old instance alive for several trials, so its memory is reused. */
const spareMemories: WasmMemory[] = [];

/** Resolves within the current event. Rejects if PostgreSQL cannot start on the files. */
export async function startPglite({ prepare, log, ...world }: StartOptions): Promise<Started> {
  let exports: Started['exports'] | undefined;
  const onInstance = (made: Started['exports']): void => {
    exports ??= made;
  };
  const owned: WasmMemory[] = [];
  const memory = (allocate: () => WasmMemory): WasmMemory => {
    owned.push((owned.length === 0 && spareMemories.pop()) || allocate());
    return owned.at(-1)!;
  };
  const loaded = loadEmscripten(pgliteFile('index.cjs'), { ...world, onInstance, memory });
  const { PGlite } = loaded as { PGlite: PGliteClass };
  // A query that only PGlite's own client needs.
  Object.assign(PGlite.prototype, { async _initArrayTypes(): Promise<void> {} });
  bundle ??= new Uint8Array(readBytes(pgliteFile('pglite.data'))).buffer;
  const { Module: module } = await PGlite.create({
    pgliteWasmModule: compileWasm(pgliteFile('pglite.wasm')),
    initdbWasmModule: compileWasm(pgliteFile('initdb.wasm')),
    fsBundle: { arrayBuffer: async () => bundle },
    initDbStartParams: ['--wal-segsize=1'],
    startParams: [
      // These turn off fsync and allow changes to system tables.
      ...PGlite.defaultStartParams.filter((one) => one !== '-F' && one !== '-O'),
      ...settings.flatMap((one) => ['-c', one]),
    ],
    onStderr: log,
    ...(prepare === undefined ? {} : { fs: preparedBy(prepare) }),
  });
  const dispose = (): void => {
    const [main] = owned.splice(0);
    if (main === undefined) return;
    const endAt = (exports!.emscripten_get_sbrk_ptr as () => number)();
    const words = new Int32Array(main.buffer, 0, new Uint32Array(main.buffer)[endAt / 4]! / 4);
    // A page that is only read takes no real memory.
    for (let at = 0; at < words.length; at++) if (words[at] !== 0) words[at] = 0;
    spareMemories.push(main);
  };
  return { module, exports: exports!, dispose };
}

function preparedBy(prepare: (fs: FileSystem) => void): object {
  let owner: { Module: WasmModule };
  return {
    async init(pglite: typeof owner, emscriptenOpts: object): Promise<object> {
      owner = pglite;
      return { emscriptenOpts };
    },
    async initialSyncFs(): Promise<void> {
      copyOnWrite(owner.Module.FS);
      prepare(owner.Module.FS);
    },
  };
}

/** The arrays are shared until PostgreSQL writes to their files. */
export function putFiles(fs: FileSystem, root: string, files: Files): void {
  fs.mkdirTree(root, 0o700);
  for (const [path, contents] of files) {
    if (contents === null) fs.mkdirTree(`${root}/${path}`, 0o700);
    else
      Object.assign(fs.create(`${root}/${path}`, 0o700), { contents, usedBytes: contents.length });
  }
}

function copyOnWrite(fs: FileSystem): void {
  const operations = fs.lookupPath('/pglite/bin/postgres').node.stream_ops;
  const write = operations.write as (...values: unknown[]) => number;
  const copied = new Set<FsNode>();
  operations.write = (stream: { node: FsNode }, ...others: unknown[]): number => {
    const { node } = stream;
    if (!copied.has(node)) node.contents = new Uint8Array(node.contents) as FsNode['contents'];
    copied.add(node);
    return write(stream, ...others);
  };
}

/** Emscripten keeps some files as an Int8Array, whose signed values would change the digest. */
const bytesOf = ({ contents, usedBytes }: FsNode): Uint8Array =>
  new Uint8Array(contents.buffer, contents.byteOffset, usedBytes);

export function dataFilesOf(fs: FileSystem): Files {
  const files: Files = new Map();
  const visit = ({ contents }: FsNode, prefix: string): void => {
    for (const name of Object.keys(contents).sort()) {
      const node = contents[name]!;
      const isDirectory = fs.isDir(node.mode);
      files.set(prefix + name, isDirectory ? null : bytesOf(node));
      if (isDirectory) visit(node, `${prefix}${name}/`);
    }
  };
  visit(fs.lookupPath(dataPath).node, '');
  return files;
}
