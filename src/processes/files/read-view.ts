/**
 * Shows a flow's `read`, which runs on the host, the files of the trial. No overlay is mounted for
 * it, so a path leads to the layer that has the file, or to a copy of a merged folder.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isInstalled } from '../../base/paths.ts';
import { syncNamedImports } from '../../sim/ambient.ts';
import type { Workspace } from '../workspace.ts';
import { isOpaque, layersOf } from './layers.ts';
import { isFolder, isPlainFile, isWithin, type Root, resolved } from './root.ts';

type Call = (path: unknown, ...rest: unknown[]) => unknown;

const reading = 'access createReadStream exists lstat open opendir readFile readdir stat'.split(
  ' ',
);
const current = new AsyncLocalStorage<(path: string) => string>();
const redirecting = new WeakSet<Call>();

export class ReadView {
  /** Whether a `read` has asked for a file in a way that shows it the trial's. */
  wasUsed = false;
  /** By path, what a file that `read` has seen already held on the host before the trial. */
  readonly earlierTexts = new Map<string, string>();
  readonly #workspace: Workspace;
  readonly #instances: ReadonlyMap<string, { readonly root: Root }>;
  #reads = 0;

  constructor(workspace: Workspace, instances: ReadonlyMap<string, { readonly root: Root }>) {
    this.#workspace = workspace;
    this.#instances = instances;
  }

  /** Within `read`, the functions of `node:fs` that read see what the instances see. */
  async during<T>(read: () => T | Promise<T>): Promise<T> {
    redirectReads();
    this.#reads++;
    try {
      return await current.run((path) => this.#ofAll(path), read);
    } finally {
      const copies = join(this.#workspace.directory, '.read');
      if (--this.#reads === 0) fs.rmSync(copies, { recursive: true, force: true });
    }
  }

  /** The host's path of what one instance has at an absolute path. It may not exist. */
  pathIn(root: Root, path: string): string {
    return current.exit(() => this.#merged([root], path));
  }

  #ofAll(given: string): string {
    this.wasUsed = true;
    // The scratch folders and the modules of `read` are the host's.
    if (isWithin(given, this.#workspace.directory) || isInstalled(given)) return given;
    const roots = [...this.#instances.values()].map(({ root }) => root);
    return roots.length === 0 ? given : this.#merged(roots, resolved(given));
  }

  #merged(roots: readonly Root[], path: string): string {
    this.wasUsed = true;
    const copy = (): string => join(fs.mkdtempSync(`${this.#workspace.folder('.read')}/`), 'copy');
    const layers = this.#layersOf(roots, path);
    if (layers.length === 0) return copy();
    return layers.length === 1 ? layers[0]! : this.#copy(roots, path, layers, copy());
  }

  /** One file, or the folders to merge. A file that an instance has written comes first. */
  #layersOf(roots: readonly Root[], path: string): string[] {
    const all = [...new Set(roots.flatMap((root) => layersOf(root.stackAt(path), isOpaque)))];
    if (all.every(isFolder)) return all;
    const written = all.filter((one) => isWithin(one, this.#workspace.directory));
    const [first = all[0]!, ...others] = written.filter(isPlainFile);
    if (others.some((one) => !fs.readFileSync(one).equals(fs.readFileSync(first))))
      throw new Error(
        `several instances have their own ${path}: read each with pathOf(), or set sharedFiles: true in the scenario`,
      );
    // With hostFiles, the host's file may be this trial's own output.
    const isEarlier =
      !isWithin(path, this.#workspace.directory) && !roots.some((one) => one.usesHostFiles);
    if (isEarlier && isPlainFile(path)) this.earlierTexts.set(path, fs.readFileSync(path, 'utf8'));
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
            current.exit(() => pathOf(resolve(text))),
            ...rest,
          );
        },
      });
      redirecting.add(module[name]);
    }
  syncNamedImports();
}
