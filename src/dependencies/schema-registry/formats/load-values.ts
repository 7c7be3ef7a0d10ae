/** Inspects the values that a load gives to a schema. */

import { Digits } from '../../../services/load/exact-json.ts';
import { isObject, type JsonObject } from '../../../services/load/json-text.ts';

/** Whether the value can stand for a record, a message or a map. */
export const hasMembers = (value: unknown): value is JsonObject =>
  isObject(value) && ![Digits, Uint8Array, Date].some((kind) => value instanceof kind);

export const ownValue = (value: JsonObject, name: string): unknown =>
  name in Object.prototype && !Object.hasOwn(value, name) ? undefined : value[name];

export const entriesOf = (map: object): [string, unknown][] =>
  map instanceof Map ? [...map].map(([key, one]) => [String(key), one]) : Object.entries(map);

/** The start of a value, for an error. */
export function shown(value: unknown): string {
  if (typeof value !== 'object' && typeof value !== 'string') return String(value);
  try {
    return JSON.stringify(value).slice(0, 100);
  } catch {
    return 'an object with a bigint or a cycle';
  }
}
