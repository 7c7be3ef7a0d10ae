/**
 * Bun's `Promise.prototype.finally` settles up to two microtask turns before the standard's. Two
 * promise chains that race within one event would then end differently from Node and Deno.
 */
const standard = {
  finally(this: Promise<unknown>, act?: (() => unknown) | null): Promise<unknown> {
    if (typeof act !== 'function') return this.then(act, act);
    return this.then(
      (value) => Promise.resolve(act()).then(() => value),
      (reason) =>
        Promise.resolve(act()).then(() => {
          throw reason;
        }),
    );
  },
};

/** It stays installed, because it only does what the standard requires. */
export function useStandardFinally(): void {
  if ('Bun' in globalThis) Object.assign(Promise.prototype, standard);
}
