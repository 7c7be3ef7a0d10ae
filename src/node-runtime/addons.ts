/**
 * Native addons cannot run in a simulated process. The caller can supply one in JavaScript, by the
 * name that its package passes to `bindings`. Any other loads as a placeholder that refuses each
 * call. Code that is prepared for a missing addon gets an error instead, and takes its fallback.
 */
import { Buffer } from 'node:buffer';
import { basename, dirname, join } from '../base/paths.ts';
import { isInsideTry } from './loader/optional-load.ts';
import { readText } from './loader/package-files.ts';
import { addonAdvice, addonMessage } from './loader/refused.ts';
import { type PackageDescription, packageAround } from './loader/resolve.ts';
import { codedError } from './modules/coded-error.ts';
import type { Realm } from './process/realm.ts';
import { refusing } from './runtimes/unsupported.ts';
import { isUserFile } from './source/sites.ts';
import { bcryptAddon } from './stand-ins/bcrypt.ts';
import { refusalOfOldPackage } from './stand-ins/versions.ts';

export interface AddonContext {
  readonly realm: Realm;
  /** The installed package that loads the addon. */
  readonly owner?: Pick<PackageDescription, 'name' | 'version'> | null;
  /** A Buffer with a copy of the bytes. */
  readonly bufferOf: (bytes: Uint8Array) => Uint8Array;
}

/** Each function returns the exports of an addon, and is called at most once per process. */
export type Addons = Readonly<Record<string, (context: AddonContext) => unknown>>;

export class AddonLoader {
  /** Set during an `import()` of a package, whose caller can handle a failure. */
  isImporting = false;
  readonly #supplied: Addons;
  readonly #realm: Realm;
  readonly #loaded = new Map<string, unknown>();

  constructor(supplied: Addons, realm: Realm) {
    this.#supplied = { bcrypt: bcryptAddon, ...supplied };
    this.#realm = realm;
  }

  /** A stand-in for a package that finds addons. Undefined for any other specifier. */
  finder(specifier: string, from: string): unknown {
    switch (specifier) {
      case 'bindings':
        return (given: string | { bindings?: string } = {}) => {
          const name = typeof given === 'string' ? given : (given.bindings ?? 'bindings');
          return this.load(join(dirname(from), name));
        };
      case 'node-gyp-build':
      case 'node-gyp-build-optional-packages':
        return (directory: string) => this.load(join(directory, 'addon.node'));
      case 'node-pre-gyp':
      case '@mapbox/node-pre-gyp':
        return { find: (manifest: string) => join(dirname(manifest), 'addon.node') };
      default:
        return undefined;
    }
  }

  /** The exports of the addon at `path`, which need not exist. */
  load(path: string): unknown {
    const owner = packageAround(path);
    const names = [basename(path, '.node'), owner?.name ?? ''];
    const name = names.find((one) => Object.hasOwn(this.#supplied, one));
    if (name === undefined) return this.#placeholder(path) ?? this.#fail(path);
    const refusal = refusalOfOldPackage(path);
    if (refusal !== null) throw refusal;
    const bufferOf = (bytes: Uint8Array): Uint8Array => Buffer.from(new Uint8Array(bytes).buffer);
    if (!this.#loaded.has(name)) {
      this.#loaded.set(name, this.#supplied[name]!({ realm: this.#realm, owner, bufferOf }));
    }
    return this.#loaded.get(name);
  }

  /** Exports for a package's file that cannot load without its addon. Null: the error stands. */
  inPlaceOf(file: string, error: unknown): unknown {
    const isOwnAddon = error instanceof Error && error.message.includes(`${labelOf(file)} `);
    const exports = isOwnAddon && !isUserFile(file) ? this.#placeholder(file) : null;
    if (exports === null) return null;
    // An import sees only the names that the exports list.
    for (const [, name = ''] of readText(file).matchAll(/\bexports\.(\w+) =/g)) {
      Reflect.set(exports, name, Reflect.get(exports, name));
    }
    return exports;
  }

  #placeholder(path: string): object | null {
    if (this.isImporting || isInsideTry()) return null;
    const label = labelOf(path);
    return refusing(label, addonAdvice, (key) => `${label} (${key})`) as object;
  }

  #fail(path: string): never {
    this.#realm.standIn(labelOf(path), 'It was treated as not installed.');
    // Some packages, such as pg, fall back only on this code.
    throw codedError('MODULE_NOT_FOUND', addonMessage(labelOf(path)));
  }
}

function labelOf(path: string): string {
  const owner = isUserFile(path) ? undefined : packageAround(path)?.name;
  return `the native addon ${owner === undefined ? basename(path) : `of ${owner}`}`;
}
