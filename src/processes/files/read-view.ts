/**
 * Shows a flow's `read`, which runs on the host, the files of the trial. No overlay is mounted for
 * it, so a path leads to the layer that has the file, or to a copy of a merged folder.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import fs from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isInstalled } from '../../base/paths.ts';
import type { FilesUsed } from '../../services/commands/runner.ts';
import { syncNamedImports } from '../../sim/ambient.ts';
import type { Workspace } from '../workspace.ts';
import { isOpaque, layersOf } from './layers.ts';
import { isFolder, isPlainFile, isWithin, type Root, resolved } from './root.ts';

type Call = (path: unknown, ...rest: unknown[]) => unknown;

const reading = 'access createReadStream exists lstat open opendir readFile readdir stat'.split(
  ' ',
);
/** A driver may read these settings of the host. They hold no outputs. */
const systemFolders = ['/etc', '/proc', '/sys', '/usr/lib', '/usr/share'];
/** Leads a path to the trial's file. `call` names the function of `node:fs`. */
const current = new AsyncLocalStorage<(path: string, call: string) => string>();
const redirecting = new WeakSet<Call>();

interface Instance {
  readonly root: Root;
  readonly cwd: string;
}

export class ReadView {
  readonly #workspace: Workspace;
  readonly #instances: ReadonlyMap<string, Instance>;
  #reads = 0;

  constructor(workspace: Workspace, instances: ReadonlyMap<string, Instance>) {
    this.#workspace = workspace;
    this.#instances = instances;
  }

  /** Within `read`, the functions of `node:fs` that read see what the instances see. */
  async during<T>(read: () => T | Promise<T>, used: FilesUsed): Promise<T> {
    redirectReads();
    this.#reads++;
    try {
      const pathOf = (path: string, call: string): string => this.#ofAll(path, call, used);
      return await current.run(pathOf, read);
    } finally {
      const copies = join(this.#workspace.directory, '.read');
      if (--this.#reads === 0) fs.rmSync(copies, { recursive: true, force: true });
    }
  }

  /** The host's path of what one instance has at `given`. It may not exist. */
  pathIn({ root, cwd }: Instance, given: string): string {
    return current.exit(() => {
      const path = resolve(cwd, given);
      const shown = this.#merged([root], path);
      return root.usesHostFiles ? shown : this.#openable(root, path, shown);
    });
  }

  #isOwn(path: string): boolean {
    return isWithin(path, this.#workspace.directory);
  }

  #ofAll(given: string, call: string, used: FilesUsed): string {
    // The modules of `read` are the host's.
    if (isInstalled(given)) return given;
    const roots = [...this.#instances.values()].map(({ root }) => root);
    // So are the scratch folders and the copies.
    if (this.#isOwn(given)) return given;
    const shown = roots.length === 0 ? given : this.#merged(roots, resolved(given));
    const isCode = /\.[cm]?[jt]s$|\/package\.json$/.test(given);
    if (isCode || systemFolders.some((folder) => isWithin(given, folder))) return shown;
    // A native library may test a path with `exists`, and then open the host's file.
    if (fs.existsSync(shown)) used.hasRead ||= /^(read|open|create)/.test(call);
    else used.hasMissed = true;
    return shown;
  }

  #newPath(name = 'copy'): string {
    return join(fs.mkdtempSync(`${this.#workspace.folder('.read')}/`), name);
  }

  #merged(roots: readonly Root[], path: string): string {
    const layers = this.#layersOf(roots, path);
    if (layers.length === 0) return this.#newPath(basename(path));
    return layers.length === 1 ? layers[0]! : this.#copy(roots, path, layers, this.#newPath());
  }

  /**
   * A library may write what it opens, as SQLite does when it finds a journal, so it gets a copy. A
   * file is copied with those whose names begin with its own, such as `orders.db-wal`.
   */
  #openable(root: Root, path: string, shown: string): string {
    if (isFolder(shown)) return this.#folderCopy(shown);
    if (!isPlainFile(shown)) return shown;
    const [folder, copy] = [dirname(path), this.#newPath(basename(path))];
    const names = this.#layersOf([root], folder).flatMap((layer) => fs.readdirSync(layer));
    for (const name of new Set([basename(path), ...names])) {
      const [file] = name.startsWith(basename(path))
        ? this.#layersOf([root], join(folder, name))
        : [];
      if (file && isPlainFile(file)) fs.copyFileSync(file, join(dirname(copy), name));
    }
    return copy;
  }

  /** Follows the links that `#copy` has made to the layers. */
  #folderCopy(folder: string): string {
    const copy = this.#newPath();
    const filter = (path: string): boolean =>
      !['node_modules', '.git'].includes(basename(path)) && (isFolder(path) || isPlainFile(path));
    fs.cpSync(folder, copy, { recursive: true, dereference: true, filter });
    return copy;
  }

  /** One file, or the folders to merge. A file that an instance has written comes first. */
  #layersOf(roots: readonly Root[], path: string): string[] {
    const all = [...new Set(roots.flatMap((root) => layersOf(root.stackAt(path), isOpaque)))];
    if (all.every(isFolder)) return all;
    const written = all.filter((one) => this.#isOwn(one));
    const [first = all[0]!, ...others] = written.filter(isPlainFile);
    if (others.some((one) => !fs.readFileSync(one).equals(fs.readFileSync(first))))
      throw new Error(
        `several instances have their own ${path}: read each with pathOf(), or set sharedFiles: true in the scenario`,
      );
    return [first];
  }

  #copy(roots: readonly Root[], path: string, folders: readonly string[], to: string): string {
    fs.mkdirSync(to);
    for (const name of new Set(folders.flatMap((folder) => fs.readdirSync(folder)))) {
      const [inner, copy] = [join(path, name), join(to, name)];
      const layers = this.#layersOf(roots, inner);
      if (layers.length > 1) this.#copy(roots, inner, layers, copy);
      else if (layers[0] && isPlainFile(layers[0])) fs.copyFileSync(layers[0], copy);
      else if (layers[0]) fs.symlinkSync(layers[0], copy);
    }
    return to;
  }
}

/** Outside `during`, the functions do what they did before. The guard may have replaced them. */
function redirectReads(): void {
  for (const module of [fs, fs.promises] as unknown as Record<string, Call | undefined>[])
    for (const name of reading.flatMap((one) => [one, `${one}Sync`])) {
      const original = module[name];
      if (original === undefined || redirecting.has(original)) continue;
      module[name] = new Proxy(original, {
        apply(call, self, [path, ...rest]) {
          const pathOf = current.getStore();
          const text = path instanceof URL ? fileURLToPath(path) : path;
          const writes = /^open(Sync)?$/.test(name) && /^[aw]/.test(String(rest[0]));
          if (!pathOf || typeof text !== 'string' || writes) return call.call(self, path, ...rest);
          return call.call(
            self,
            current.exit(() => pathOf(resolve(text), name)),
            ...rest,
          );
        },
      });
      redirecting.add(module[name]);
    }
  syncNamedImports();
}
