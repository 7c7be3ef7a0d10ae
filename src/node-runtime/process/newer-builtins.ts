/**
 * Functions that packages for newer Node versions assume, and that Node 20 lacks. The built-in
 * classes are shared with the real runtime, so it gets them too.
 */

type KeyOf = (item: unknown, index: number) => unknown;

function mapGroups(items: Iterable<unknown>, keyOf: KeyOf): Map<unknown, unknown[]> {
  const groups = new Map<unknown, unknown[]>();
  let index = 0;
  for (const item of items) {
    const key = keyOf(item, index++);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(item);
  }
  return groups;
}

function objectGroups(items: Iterable<unknown>, keyOf: KeyOf): object {
  const groups = mapGroups(items, (item, index) => {
    const key = keyOf(item, index);
    return typeof key === 'symbol' ? key : String(key);
  });
  return Object.setPrototypeOf(Object.fromEntries(groups), null);
}

type Settle = (value: unknown) => void;

export function withResolvers(): { promise: Promise<unknown>; resolve: Settle; reject: Settle } {
  let settlers!: { resolve: Settle; reject: Settle };
  const promise = new Promise((resolve, reject) => {
    settlers = { resolve, reject };
  });
  return { promise, ...settlers };
}

const attempt = (task: (...values: unknown[]) => unknown, ...values: unknown[]): Promise<unknown> =>
  new Promise((resolve) => resolve(task(...values)));

export function addNewerBuiltins(): void {
  const additions = [
    [Promise, 'withResolvers', withResolvers],
    [Promise, 'try', attempt],
    [Object, 'groupBy', objectGroups],
    [Map, 'groupBy', mapGroups],
  ] as const;
  for (const [owner, name, value] of additions) {
    if (!(name in owner))
      Object.defineProperty(owner, name, { value, writable: true, configurable: true });
  }
}
