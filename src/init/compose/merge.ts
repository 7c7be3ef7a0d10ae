/** Compose's merge rules, for override files and for `extends`. */

import { type Fields, isFields } from '../read/repository.ts';

/**
 * Merges `over` into `base` as Compose does. Maps merge by key, and lists are concatenated without
 * duplicates. Scalars and command lists are replaced.
 */
export function merge(base: unknown, over: unknown, key = ''): unknown {
  if (Array.isArray(base) && Array.isArray(over) && !/^(command|entrypoint|test)$/.test(key))
    return [...new Map([...base, ...over].map((one) => [JSON.stringify(one), one])).values()];
  if (!isFields(base) || !isFields(over)) return over ?? base ?? null;
  const [old, added] = [new Map(Object.entries(base)), new Map(Object.entries(over))];
  return Object.fromEntries(
    [...old.keys(), ...added.keys()].map((one) => [one, merge(old.get(one), added.get(one), one)]),
  );
}

/** Copies `all` without the value at the given key path, for `!reset` and `!override`. */
export function without(all: Fields, [key = '', ...rest]: readonly string[]): Fields {
  const { [key]: value, ...others } = all;
  if (rest.length === 0) return others;
  return isFields(value) ? { ...all, [key]: without(value, rest) } : all;
}
