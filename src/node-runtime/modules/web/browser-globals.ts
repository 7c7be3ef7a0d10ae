/** The globals that Node has taken over from browsers, and that need no module of Node. */
import { defaultLocale } from '../../process/locale.ts';
import { codedError } from '../coded-error.ts';
import { refusedFunction } from '../refusals.ts';
import { lackingAdvice } from '../runtime.ts';
import { lockManager } from './locks.ts';

type Members = Record<string, unknown>;

const runtime = globalThis as unknown as Members;

/** Each is made at its first use. `version` is `process.version`. */
export function browserGlobals(version: string): Record<string, () => unknown> {
  const [Navigator, Storage] = ['Navigator', 'Storage'].map(illegalClass);
  const sessionStorage = storageOf(Storage!.prototype);
  return {
    Navigator: () => Navigator,
    navigator: () =>
      Object.assign(Object.create(Navigator!.prototype), {
        hardwareConcurrency: 1,
        language: defaultLocale,
        languages: Object.freeze([defaultLocale]),
        platform: 'Linux x86_64',
        userAgent: `Node.js/${Number.parseInt(version.slice(1), 10)}`,
        locks: lockManager(),
      }),
    Storage: () => Storage,
    sessionStorage: () => sessionStorage,
    // Node has it only with the flag --localstorage-file.
    localStorage: () => undefined,
    QuotaExceededError: () =>
      runtime.QuotaExceededError ?? refusedFunction('QuotaExceededError', lackingAdvice),
    URLPattern: urlPatternClass,
  };
}

function illegalClass(name: string): { readonly prototype: object } {
  function Class(): never {
    throw codedError('ERR_ILLEGAL_CONSTRUCTOR', 'Illegal constructor', {}, TypeError);
  }
  return Object.defineProperty(Class, 'name', { value: name });
}

/** The items are the object's own properties, and last as long as the process. */
function storageOf(prototype: object): object {
  const items = new Map<string | symbol, string>();
  const methods = {
    getItem: (key: unknown) => items.get(`${key}`) ?? null,
    setItem: (key: unknown, value: unknown) => void items.set(`${key}`, `${value}`),
    removeItem: (key: unknown) => void items.delete(`${key}`),
    key: (index: number) => [...items.keys()][index] ?? null,
    clear: () => items.clear(),
    get length() {
      return items.size;
    },
  };
  Object.defineProperties(prototype, Object.getOwnPropertyDescriptors(methods));
  return new Proxy(Object.create(prototype), {
    get: (target, key) => (key in target ? target[key] : items.get(key)),
    set: (_, key, value) => Boolean(items.set(key, `${value}`)),
    has: (target, key) => key in target || items.has(key),
    deleteProperty: (_, key) => items.delete(key) || true,
    ownKeys: () => [...items.keys()],
    getOwnPropertyDescriptor: (_, key) =>
      items.has(key)
        ? { value: items.get(key), writable: true, enumerable: true, configurable: true }
        : undefined,
  });
}

/** The runtimes give the parts of a match in different orders. Node sorts them. */
function urlPatternClass(): unknown {
  const Real = runtime.URLPattern as new () => { exec(...values: unknown[]): Members | null };
  const sorted = (object: object, map = (value: Members): unknown => value): Members =>
    Object.fromEntries(
      Object.entries(object)
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([name, value]) => [name, map(value)]),
    );
  return class URLPattern extends Real {
    override exec(...values: unknown[]): Members | null {
      const match = super.exec(...values);
      const part = (one: Members): unknown =>
        Array.isArray(one) ? one : { groups: sorted(one.groups as object), input: one.input };
      return match && sorted(match, part);
    }
  };
}
