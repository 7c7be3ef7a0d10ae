/**
 * PostgreSQL's files on the simulated disk. Its `fsync` is synchronous and the disk's is not, so it
 * works on a copy in memory. Each change and each sync is then applied to the disk in its original
 * order, and all backends wait for `flush`. The disk only has states that a real one could have.
 */
import { type Disk, DiskError, type DiskFile } from '../../../host/disk.ts';
import {
  dataPath,
  type FileSystem,
  type Files,
  type FsNode,
  type Stream,
} from '../pglite/files.ts';

const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));

export class DataDirectory {
  readonly #disk: Disk;
  readonly #root: string;
  #pending: (() => unknown)[] = [];
  /** PostgreSQL expects the sync of a new file to make its name durable too, as ext4 does. */
  readonly #newFiles = new WeakSet<FsNode>();

  constructor(disk: Disk, root: string) {
    this.#root = root;
    this.#disk = disk;
  }

  /** Returns the files on the disk. An empty disk gets `image` first. Rejects with a DiskError. */
  async open(image: Files): Promise<Files> {
    const disk = this.#disk;
    if (disk.exists(this.#root)) return this.#read('', new Map());
    disk.remove('new');
    const entries = [...image].map(([path, bytes]) => [`new/${path}`, bytes] as const);
    for (const [path, bytes] of entries) {
      disk.makeDirectory(bytes === null ? path : parentOf(path));
      if (bytes !== null) this.#withFile(path, (file) => file.write(0, bytes));
    }
    for (const [path, bytes] of entries) await this.#sync(path, bytes === null);
    await disk.syncDirectory('new');
    disk.rename('new', this.#root);
    await disk.syncDirectory('');
    return image;
  }

  /** Rejects with a DiskError, after which the process must exit. */
  async flush(): Promise<void> {
    for (const apply of this.#pending.splice(0)) {
      const result = apply();
      if (result instanceof Promise) await result;
    }
  }

  /** From now on, each change below the data directory of `fs` is queued for the disk. */
  mirror(fs: FileSystem): void {
    const disk = this.#disk;
    // All nodes of one type share their operations.
    const directory = fs.lookupPath(dataPath).node;
    const file = fs.lookupPath(`${dataPath}/PG_VERSION`).node;
    const pathOf = (node: FsNode): string => this.#root + fs.getPath(node).slice(dataPath.length);
    const isData = (node: FsNode): boolean =>
      node === directory || (node.parent.contents[node.name] === node && isData(node.parent));
    const queue = (node: FsNode, apply: (path: string) => unknown): void => {
      if (isData(node)) this.#pending.push(apply.bind(null, pathOf(node)));
    };
    after(directory.node_ops, 'mknod', (parent: FsNode, name: string, mode: number) => {
      const node = parent.contents[name]!;
      if (fs.isDir(mode)) return queue(node, (path) => disk.makeDirectory(path));
      this.#newFiles.add(node);
      queue(node, (path) => this.#withFile(path, () => {}));
    });
    for (const removal of ['unlink', 'rmdir'])
      after(directory.node_ops, removal, (parent: FsNode, name: string) =>
        queue(parent, (path) => disk.remove(`${path}/${name}`)),
      );
    const rename = directory.node_ops.rename as (...values: unknown[]) => void;
    directory.node_ops.rename = (node: FsNode, parent: FsNode, name: string) => {
      const from = pathOf(node);
      rename(node, parent, name);
      queue(parent, (path) => disk.rename(from, `${path}/${name}`));
    };
    after(file.node_ops, 'setattr', (node: FsNode, { size }: { size?: number }) => {
      if (size !== undefined) queue(node, (path) => this.#withFile(path, (f) => f.truncate(size)));
    });
    after(file.stream_ops, 'write', ({ node }: Stream, ...[, , length, position]: number[]) => {
      const bytes = new Uint8Array(node.contents.subarray(position, position! + length!));
      queue(node, (path) => this.#withFile(path, (one) => one.write(position!, bytes)));
    });
    for (const { stream_ops } of [file, directory])
      stream_ops.fsync = ({ node }: Stream): number => {
        queue(node, (path) => this.#sync(path, fs.isDir(node.mode)));
        if (this.#newFiles.delete(node)) queue(node.parent, (path) => disk.syncDirectory(path));
        return 0;
      };
  }

  #sync(path: string, isDirectory: boolean): Promise<void> {
    return isDirectory ? this.#disk.syncDirectory(path) : this.#withFile(path, (one) => one.sync());
  }

  #withFile<T>(path: string, use: (file: DiskFile) => T): T {
    const file = this.#disk.open(path, true);
    try {
      return use(file);
    } finally {
      file.close();
    }
  }

  #read(prefix: string, files: Files): Files {
    for (const name of this.#disk.list(`${this.#root}/${prefix}`.slice(0, -1))) {
      // A torn lock file would keep PostgreSQL from starting, and no other process holds it.
      if (name === 'postmaster.pid') continue;
      const path = prefix + name;
      try {
        files.set(
          path,
          this.#withFile(`${this.#root}/${path}`, (file) => file.read(0, file.size())),
        );
      } catch (error) {
        if (!(error instanceof DiskError) || error.code !== 'EISDIR') throw error;
        this.#read(`${path}/`, files.set(path, null));
      }
    }
    return files;
  }
}

function after(
  operations: FsNode['node_ops'],
  name: string,
  observe: (...values: never[]) => void,
): void {
  const original = operations[name]!;
  operations[name] = (...values) => {
    const result = original(...values);
    observe(...values);
    return result;
  };
}
