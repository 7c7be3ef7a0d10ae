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

type Methods = Record<string, (...values: unknown[]) => unknown>;

export const defaultLocale = 'en-US';

/** The engine would take the real machine's locale if it supports none of those given. */
export const localesOf = (given: unknown): string[] =>
  [given ?? [], defaultLocale].flat() as string[];

/**
 * The helpers that the loader puts in place of `value.localeCompare(…)` and `value.toLocale…(…)`,
 * whose results would depend on the real machine's locale and zone.
 */
export function localizers(zone: () => string): Record<string, unknown> {
  const localized = (method: string, value: unknown, ...given: unknown[]): unknown => {
    const [locales, options] = given as [unknown, Intl.DateTimeFormatOptions?];
    const call = (...values: unknown[]): unknown => (value as Methods)[method]!(...values);
    if (typeof value === 'string' || value instanceof String) {
      if (method !== 'localeCompare') return call(localesOf(locales));
      return compareTexts(String(value), String(given[0]), (given[2] ?? {}) as CompareOptions);
    }
    if (Array.isArray(value) && method === 'toLocaleString')
      return value.map((one) => (one == null ? '' : localized(method, one, ...given))).join();
    const kind = Object.prototype.toString.call(value);
    if (/^\[object Temporal\.(Instant|Plain)/.test(kind))
      return call(localesOf(locales), { ...options, timeZone: options?.timeZone ?? zone() });
    const isBuiltIn = /^\[object (Number|BigInt|Temporal\.\w+|\w+\d+\w*Array)\]$/.test(kind);
    return isBuiltIn ? call(localesOf(locales), options) : call(...given);
  };
  return {
    __localized: localized,
    // The flags stand for the two `?.` of `value?.localeCompare?.(other)`.
    __localizedIfAny: (method: string, value: Methods, mayBeNull: boolean, mayLack: boolean) =>
      (mayBeNull && value == null) || (mayLack && value[method] == null)
        ? undefined
        : (...given: unknown[]) => localized(method, value, ...given),
  };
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
