/** Looks at the values of user code without running any of it. */
import { inspect, types } from 'node:util';
import type { WorkStep } from './work.ts';

const mostParts = 200;

export const isObject = (value: unknown): value is object => Object(value) === value;

export const fieldOf = (value: object, key: PropertyKey): unknown =>
  Object.getOwnPropertyDescriptor(value, key)?.value;

/** Attaching a handler would change what the program does with a rejection. */
export function stateOf({ promise }: WorkStep): 'pending' | 'rejected' | 'fulfilled' {
  const text = inspect(promise, { depth: 0, customInspect: false });
  return (/^[^{]*\{\s*<(pending|rejected)>/.exec(text)?.[1] as 'pending') ?? 'fulfilled';
}

/** The first values in a row, which may be the entity of an ORM. */
export function textsIn(row: unknown): string[] {
  const parts = [row];
  for (const part of parts) {
    if (parts.length > mostParts) break;
    if (!isObject(part) || types.isProxy(part) || ArrayBuffer.isView(part)) continue;
    for (const name of Object.keys(part).slice(0, mostParts)) parts.push(fieldOf(part, name));
  }
  return parts.filter((part) => !isObject(part)).map(String);
}

/** The values of an array, a Map or a Set. Anything else is its own only value. */
export function elementsOf(collection: unknown): unknown[] {
  if (types.isProxy(collection)) return [];
  if (types.isMap(collection)) return [...Map.prototype.values.call(collection)];
  if (types.isSet(collection)) return [...Set.prototype.values.call(collection)];
  return Array.isArray(collection) ? collection : [collection];
}

export function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** Null unless `target` is a Map, a Set or a plain object. */
export function hasEntry(target: unknown, key: unknown): boolean | null {
  if (!isObject(target) || types.isProxy(target)) return null;
  if (isPlain(target)) return isObject(key) ? null : Object.hasOwn(target, key as string);
  if (types.isMap(target)) return Map.prototype.has.call(target, key);
  return types.isSet(target) ? Set.prototype.has.call(target, key) : null;
}
