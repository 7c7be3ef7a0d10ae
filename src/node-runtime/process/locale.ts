/**
 * How texts are ordered for people, the same on every runtime: by letters, then accents, then case,
 * small letters first; as `localeCompare` does in most languages. The engine's own depends on its
 * tables.
 */
interface CompareOptions {
  readonly numeric?: boolean;
  readonly sensitivity?: 'base' | 'accent' | 'case' | 'variant';
}

const marks = /\p{M}/gu;
const piece = /\d+|\D+/g;

type Localized = 'localeCompare' | 'toLocaleString';
type Methods = Record<Localized, (...values: unknown[]) => unknown>;

export const defaultLocale = 'en-US';

/** Stands in for `value[method](…)`, whose result would depend on the real machine's locale. */
export function localized(method: Localized, value: unknown, ...given: unknown[]): unknown {
  if (method === 'localeCompare' && (typeof value === 'string' || value instanceof String)) {
    return compareTexts(String(value), String(given[0]), (given[2] ?? {}) as CompareOptions);
  }
  const isNumeric = typeof value === 'number' || typeof value === 'bigint' || Array.isArray(value);
  if (isNumeric) given[0] ??= defaultLocale;
  return (value as Methods)[method](...given);
}

/** The same where the value may be missing: `value?.localeCompare(other)`. */
export function localizedIfAny(method: Localized, value: unknown): unknown {
  if (value === undefined || value === null) return undefined;
  return (...given: unknown[]) => localized(method, value, ...given);
}

function compareTexts(text: string, other: string, options: CompareOptions): number {
  const { numeric = false, sensitivity = 'variant' } = options;
  const bases = compare(baseOf(text), baseOf(other), numeric);
  if (bases !== 0 || sensitivity === 'base') return bases;
  if (sensitivity !== 'case') {
    const accents = compare(accentsOf(text), accentsOf(other), numeric);
    if (accents !== 0 || sensitivity === 'accent') return accents;
  }
  // Small letters come before capital ones, whose codes are lower.
  return order(other, text);
}

const accentsOf = (text: string): string => text.normalize('NFD').toLowerCase();
const baseOf = (text: string): string => accentsOf(text).replace(marks, '');

function compare(text: string, other: string, isNumeric: boolean): number {
  if (!isNumeric) return order(text, other);
  const [ours, theirs] = [text.match(piece) ?? [], other.match(piece) ?? []];
  for (let index = 0; index < Math.max(ours.length, theirs.length); index++) {
    const [a = '', b = ''] = [ours[index], theirs[index]];
    const areNumbers = /^\d/.test(a) && /^\d/.test(b);
    const result = areNumbers ? Math.sign(Number(a) - Number(b)) : order(a, b);
    if (result !== 0) return result;
  }
  return 0;
}

const order = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
