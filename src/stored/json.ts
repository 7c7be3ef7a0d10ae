/**
 * Combinators that convert stored JSON before it is validated. Each returns a value unchanged if it
 * does not have the expected type.
 */

export type Json = Record<string, unknown>;
export type Convert = (value: unknown) => unknown;

export const isObject = (value: unknown): value is Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Returns a converter that applies to each field of an object the converter of that name, if any.
 */
export const fields =
  (converters: Readonly<Record<string, Convert>>): Convert =>
  (value) =>
    isObject(value)
      ? Object.fromEntries(
          Object.entries(value).map(([name, one]) => [
            name,
            Object.hasOwn(converters, name) ? converters[name]!(one) : one,
          ]),
        )
      : value;

/** Returns a converter that renames each key of an object with `nameOf`, and keeps their order. */
export const keys =
  (nameOf: (key: string) => string): Convert =>
  (value) =>
    isObject(value)
      ? Object.fromEntries(Object.entries(value).map(([key, one]) => [nameOf(key), one]))
      : value;

export const renamed = (names: Readonly<Record<string, string>>): Convert =>
  keys((key) => (Object.hasOwn(names, key) ? names[key]! : key));

export const each =
  (convert: Convert): Convert =>
  (value) =>
    Array.isArray(value) ? value.map((one) => convert(one)) : value;

export const text =
  (convert: (stored: string) => string): Convert =>
  (value) =>
    typeof value === 'string' ? convert(value) : value;

export const inTurn =
  (...steps: Convert[]): Convert =>
  (value) =>
    steps.reduce((converted, step) => step(converted), value);
