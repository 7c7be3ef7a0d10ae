/** Emscripten's file system in memory, as far as Ordeal uses it. */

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

export interface Stream {
  readonly fd: number;
  readonly node: FsNode;
  readonly isClient?: boolean;
  readonly stream_ops: { poll(stream: Stream): number; dup?(stream: Stream): void; close?(): void };
}

export interface FileSystem {
  /** By file descriptor. */
  streams: (Stream | null)[];
  readonly FSStream: new () => Stream;
  createStream(stream: Partial<Stream>, fd?: number): Stream;
  close(stream: Stream): void;
  mkdirTree(path: string, mode?: number): void;
  create(path: string, mode: number): FsNode;
  chmod(path: string, mode: number): void;
  lookupPath(path: string): { node: FsNode };
  getPath(node: FsNode): string;
  isDir(mode: number): boolean;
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

export function copyOnWrite(fs: FileSystem): void {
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
