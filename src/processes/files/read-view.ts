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
/** Libraries read the host's settings there, and no service keeps its outputs there. */
const systemFolders = ['/etc', '/proc', '/sys', '/usr/lib', '/usr/share'];
const current = new AsyncLocalStorage<{
  readonly used: FilesUsed;
  /** `lists`: the call returns the names in a folder. */
  pathOf(path: string, lists: boolean): string;
}>();
const redirecting = new WeakSet<Call>();

interface Instance {
  readonly root: Root;
  readonly cwd: string;
  /** Missing for an image. */
  readonly hostCwd?: string;
}

/**
 * Whether the file or folder that `read` gets may have records from before the trial: one of its
 * `originals` has content, or an entry that is still there. Names such as `.gitkeep` do not count.
 */
function holdsOld(shown: string, originals: readonly string[]): boolean {
  if (isPlainFile(shown))
    return originals.some((one) => isPlainFile(one) && fs.statSync(one).size > 0);
  const names = isFolder(shown) ? fs.readdirSync(shown).filter((one) => one[0] !== '.') : [];
  return names.some((name) => originals.some((one) => fs.existsSync(join(one, name))));
}

export class ReadView {
  readonly #workspace: Workspace;
  readonly #instances: ReadonlyMap<string, { readonly root: Root }>;
  #reads = 0;

  constructor(workspace: Workspace, instances: ReadonlyMap<string, { readonly root: Root }>) {
    this.#workspace = workspace;
    this.#instances = instances;
  }

  /** Within `read`, the functions of `node:fs` that read see what the instances see. */
  async during<T>(read: () => T | Promise<T>, used: FilesUsed): Promise<T> {
    redirectReads();
    this.#reads++;
    try {
      const pathOf = (path: string, lists: boolean): string => this.#ofAll(path, lists, used);
      return await current.run({ used, pathOf }, read);
    } finally {
      const copies = join(this.#workspace.directory, '.read');
      if (--this.#reads === 0) fs.rmSync(copies, { recursive: true, force: true });
    }
  }

  /** The host's path of what one instance has at `given`. It may not exist. */
  pathIn({ root, cwd, hostCwd }: Instance, given: string): string {
    const used = current.getStore()?.used;
    return current.exit(() => {
      const path = resolve(cwd, given);
      const shown = this.#merged([root], path);
      const originals = [
        ...this.#originals([root], path),
        ...(hostCwd ? [resolve(hostCwd, given)] : []),
      ];
      if (used && holdsOld(shown, originals)) used.oldFiles.add(basename(originals.at(-1)!));
      return root.usesHostFiles ? shown : this.#openable(root, path, shown);
    });
  }

  /** The same for a process that runs directly on the host. */
  pathOnHost(path: string): string {
    if (current.exit(() => holdsOld(path, [path])))
      current.getStore()?.used.oldFiles.add(basename(path));
    return path;
  }

  #isOwn(path: string): boolean {
    return isWithin(path, this.#workspace.directory);
  }

  #ofAll(given: string, lists: boolean, used: FilesUsed): string {
    if (isInstalled(given)) return given;
    const roots = [...this.#instances.values()].map(({ root }) => root);
    // The scratch folders and the copies of `pathIn` need no look-up.
    const shown =
      this.#isOwn(given) || roots.length === 0 ? given : this.#merged(roots, resolved(given));
    if (systemFolders.some((folder) => isWithin(given, folder))) return shown;
    used.hasLooked = true;
    if (this.#isOwn(given) || (!lists && isFolder(shown))) return shown;
    if (holdsOld(shown, [given, ...this.#originals(roots, resolved(given))]))
      used.oldFiles.add(basename(given));
    return shown;
  }

  /** Where the host or an image has a path, whatever the trial has written over it. */
  #originals(roots: readonly Root[], path: string): string[] {
    return roots
      .map((root) => root.stackAt(path))
      .flatMap(({ folders, rest }) => folders.map((folder) => join(folder, rest)))
      .filter((one) => !this.#isOwn(one));
  }

  #newPath(name = 'copy'): string {
    return join(fs.mkdtempSync(`${this.#workspace.folder('.read')}/`), name);
  }

  #merged(roots: readonly Root[], path: string): string {
    const layers = this.#layersOf(roots, path);
    if (layers.length === 0) return this.#newPath();
    return layers.length === 1 ? layers[0]! : this.#copy(roots, path, layers, this.#newPath());
  }

  /**
   * A library may write what it opens, as SQLite does when it finds a journal, so it gets a copy. A
   * file is copied with those whose names begin with its own, such as `orders.db-wal`.
   */
  #openable(root: Root, path: string, shown: string): string {
    if (isFolder(shown) && !this.#isOwn(shown))
      return this.#copy([root], path, [shown], this.#newPath());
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
          const pathOf = current.getStore()?.pathOf;
          const text = path instanceof URL ? fileURLToPath(path) : path;
          const writes = /^open(Sync)?$/.test(name) && /^[aw]/.test(String(rest[0]));
          if (!pathOf || typeof text !== 'string' || writes) return call.call(self, path, ...rest);
          return call.call(
            self,
            current.exit(() => pathOf(resolve(text), name.includes('dir'))),
            ...rest,
          );
        },
      });
      redirecting.add(module[name]);
    }
  syncNamedImports();
}
