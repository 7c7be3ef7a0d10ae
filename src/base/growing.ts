/** For lists that a trial reads again and again while they grow: each item is processed once. */

import { appendTo, getOrCreate } from './collections.ts';

/** Like `flat`, which is many times slower for long lists. */
export const joined = <T>(lists: readonly (readonly T[])[]): T[] => ([] as T[]).concat(...lists);

/** The items that `now` has in addition. Null if it lacks one of `before`, or has moved one. */
export function addedTo<T extends object>(before: readonly T[], now: readonly T[]): T[] | null {
  let kept = 0;
  const added: T[] = [];
  for (const one of now) {
    if (one === before[kept]) kept++;
    else added.push(one);
  }
  return kept === before.length ? added : null;
}

/** Like `map`, with the results of its last call. `make` may be called again for an item. */
export function growingMap<T extends object, U>(
  make: (one: T, at: number) => U,
): (all: readonly T[]) => readonly U[] {
  let [before, made]: [readonly T[], readonly U[]] = [[], []];
  return (all) => {
    let kept = 0;
    made = all.map((one, at) => (one === before[kept] ? made[kept++]! : make(one, at)));
    before = all.slice();
    return made;
  };
}

const indexes = new WeakMap<object, { read: number; kinds: Map<string, unknown[]> }>();

/** The events of one kind. Between two calls, events may only be appended to `all`. */
export function ofKind<T extends { readonly is: string }>(all: readonly T[], kind: string): T[] {
  const index = getOrCreate(indexes, all, () => ({ read: 0, kinds: new Map() }));
  for (const event of all.slice(index.read)) appendTo(index.kinds, event.is, event);
  index.read = all.length;
  return (index.kinds.get(kind)?.slice() ?? []) as T[];
}
