/** Inputs that `init` can both send and write as source: JSON in which some values are slots. */

export class Slot {
  /** An expression, which may use `n` and `state`. */
  readonly source: string;
  readonly at: (n: number) => unknown;

  constructor(source: string, at: (n: number) => unknown = () => null) {
    this.source = source;
    this.at = at;
  }
}

/** A string literal in single quotes. */
export const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;

const isIdentifier = (name: string): boolean => /^[a-z_$][\w$]*$/i.test(name);

export const keyOf = (name: string): string => (isIdentifier(name) ? name : quoted(name));

/** `.data?.id` */
export const accessOf = (path: readonly string[]): string =>
  path
    .map((name, at) =>
      isIdentifier(name)
        ? `${at > 0 ? '?' : ''}.${name}`
        : `${at > 0 ? '?.' : ''}[${quoted(name)}]`,
    )
    .join('');

export function written(value: unknown): string {
  if (value instanceof Slot) return value.source;
  if (typeof value === 'string') return quoted(value);
  if (Array.isArray(value)) return `[${value.map(written).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).filter(([, one]) => one !== undefined);
  const text = fields.map(([name, one]) => `${keyOf(name)}: ${written(one)}`).join(', ');
  return text === '' ? '{}' : `{ ${text} }`;
}

/** The parts as one string. It is a slot if a part is. */
export function joinedText(parts: readonly unknown[]): string | Slot {
  if (!parts.some((part) => part instanceof Slot)) return parts.join('');
  const sources = parts.map((part) => {
    if (!(part instanceof Slot)) return String(part).replace(/[`$\\]/g, '\\$&');
    return part.source.startsWith('`') ? part.source.slice(1, -1) : `\${${part.source}}`;
  });
  return new Slot(`\`${sources.join('')}\``, (n) => filled<unknown[]>(parts, n).join(''));
}

export function mapLeaves(
  value: unknown,
  change: (leaf: unknown, path: readonly string[]) => unknown,
  path: readonly string[] = [],
): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Slot)
    return change(value, path);
  if (Array.isArray(value))
    return value.map((one, at) => mapLeaves(one, change, [...path, `${at}`]));
  const fields = Object.entries(value);
  return Object.fromEntries(
    fields.map(([name, one]) => [name, mapLeaves(one, change, [...path, name])]),
  );
}

export type Path = readonly string[];

export const valueAt = (value: unknown, path: Path): unknown =>
  path.reduce((at, name) => (at as Record<string, unknown> | undefined)?.[name], value);

/** A copy with `value` at `path`. What is in its way becomes an object or an array. */
export function withValue<T>(template: T, [name, ...rest]: Path, value: unknown): T {
  if (name === undefined) return value as T;
  const isWhole = typeof template === 'object' && !(template instanceof Slot);
  const inner = withValue(isWhole ? valueAt(template, [name]) : undefined, rest, value);
  if (!/^\d$/.test(name)) return { ...(isWhole && template), [name]: inner } as T;
  return Object.assign(Array.isArray(template) ? [...template] : [], { [name]: inner }) as T;
}

export const filled = <T>(template: unknown, n: number): T =>
  mapLeaves(template, (leaf) => (leaf instanceof Slot ? leaf.at(n) : leaf)) as T;

/** The strings and numbers of a JSON text, the shallow ones first. Null if it is not JSON. */
export function leavesOf(text: string): [path: readonly string[], value: string | number][] | null {
  const leaves: [readonly string[], string | number][] = [];
  try {
    mapLeaves(JSON.parse(text), (leaf, path) => {
      if (typeof leaf === 'string' || typeof leaf === 'number') leaves.push([path, leaf]);
    });
  } catch {
    return null;
  }
  return leaves.sort(([a], [b]) => a.length - b.length).slice(0, 200);
}

/** What `marked` writes into text. */
export const markPattern = /ordeal\d{7}/;
export const markOrNumber = /(?:ordeal|\b)\d{7}\b/;

const freeText = 'name|e?mail|title|message|msg|text|content|description|subject';

/** The fields to mark, from those that are usually free to those that a service may look up. */
export const markings: readonly RegExp[] = [
  new RegExp(`^(id|uuid|reference|sku|slug|key|item|product)$|(${freeText})$`, 'i'),
  /^id$|(name|e?mail|title|sku)$|(order|event|transaction|payment|request|message)_?id$/i,
  /(id|name|e?mail)$/i,
  /(amount|price|total|value|data)$/i,
];

/** The number in the mark of input `n` of a series. */
export const markNumber = (series: number, n: number): number =>
  1_000_000 + (series % 899) * 10_000 + n;

/** Gives the matching fields, or the named one at any depth, a value for each `n` and series. */
export function marked(body: unknown, fields: RegExp | string, series: number): unknown {
  const base = markNumber(series, 0);
  const text = (before: string, after = ''): Slot =>
    new Slot(`\`${before}\${${base} + n}${after}\``, (n) => `${before}${base + n}${after}`);
  return mapLeaves(body, (leaf, path) => {
    const name = path.at(-1) ?? '';
    const isMarked =
      typeof fields === 'string' ? name === fields : path.length <= 3 && fields.test(name);
    // Each mark in the name of a topic would create one.
    if (!isMarked || /topic/i.test(name) || /^mutation\b/.test(`${leaf}`)) return leaf;
    if (typeof leaf === 'number') return new Slot(`${base} + n`, (n) => base + n);
    if (typeof leaf !== 'string') return leaf;
    if (/^[\da-f-]{36}$/i.test(leaf)) return text('00000000-0000-4000-8000-00000');
    if (/^\d+$/.test(leaf)) return text('');
    if (leaf.includes('@')) return text('ordeal', '@example.com');
    return text(leaf.length > 20 ? 'A sample text for ordeal' : 'ordeal');
  });
}
