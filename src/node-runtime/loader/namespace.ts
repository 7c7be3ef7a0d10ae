/** What a module shows to those that import it: getters on an object without a prototype. */
export type Namespace = Record<string, unknown>;

const attributes = { enumerable: true, configurable: true } as const;

export function newNamespace(): Namespace {
  const namespace = Object.create(null) as Namespace;
  Object.defineProperty(namespace, Symbol.toStringTag, { value: 'Module' });
  return namespace;
}

export function show(namespace: Namespace, name: string, get: () => unknown): void {
  Object.defineProperty(namespace, name, { get, ...attributes });
}

/** A CommonJS module as imports see it: its exports as the default, its properties as names. */
export function showExports(namespace: Namespace, exports: unknown, keepsDefault: boolean): void {
  const object = (Object(exports) === exports ? exports : {}) as Record<string, unknown>;
  const hasDefault = keepsDefault && object.__esModule === true && 'default' in object;
  for (const name of ['default', ...Object.keys(object)].sort()) {
    show(namespace, name, name === 'default' && !hasDefault ? () => exports : () => object[name]);
  }
}

const facades = new WeakMap<Namespace, Namespace>();

/** What `require` returns for a module. As in Node, `__esModule` marks one with a default export. */
export function required(namespace: Namespace): unknown {
  if ('module.exports' in namespace) return namespace['module.exports'];
  if (!('default' in namespace) || '__esModule' in namespace) return namespace;
  let facade = facades.get(namespace);
  if (facade === undefined) {
    facade = Object.defineProperties(newNamespace(), Object.getOwnPropertyDescriptors(namespace));
    Object.defineProperty(facade, '__esModule', { value: true });
    facades.set(namespace, facade);
  }
  return facade;
}
