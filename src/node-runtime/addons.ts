/**
 * Native addons cannot run in a simulated process. The caller can supply one in JavaScript, by the
 * name that its package passes to `bindings`. Any other is an error.
 */
import { Buffer } from 'node:buffer';
import { addonRefusal } from './loader/refused.ts';
import type { Realm } from './process/realm.ts';

export interface AddonContext {
  readonly realm: Realm;
  /** A Buffer with a copy of the bytes. */
  readonly bufferOf: (bytes: Uint8Array) => Uint8Array;
}

/** Each function returns the exports of an addon, and is called at most once per process. */
export type Addons = Readonly<Record<string, (context: AddonContext) => unknown>>;

/** Stand-ins for the packages that find and load addons, by specifier. */
export function addonLoaders(addons: Addons, realm: Realm): Record<string, () => unknown> {
  const loaded = new Map<string, unknown>();
  const bindings = (given: string | { bindings?: string } = {}): unknown => {
    const file = typeof given === 'string' ? given : (given.bindings ?? 'bindings');
    const name = file.replace(/\.node$/, '');
    if (!Object.hasOwn(addons, name)) throw addonRefusal(name);
    const bufferOf = (bytes: Uint8Array): Uint8Array => Buffer.from(new Uint8Array(bytes).buffer);
    if (!loaded.has(name)) loaded.set(name, addons[name]!({ realm, bufferOf }));
    return loaded.get(name);
  };
  const prebuilt = (directory: string): never => {
    throw addonRefusal(`of ${String(directory).split('/node_modules/').at(-1)}`);
  };
  return { bindings: () => bindings, 'node-gyp-build': () => prebuilt };
}
