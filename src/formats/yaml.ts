/** Parses YAML, with merge keys and bounded aliases. No other file calls the package `yaml`. */
import {
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
  type Scalar,
} from 'yaml';

/** Where a YAML value and its children are in the file, as line numbers. */
export interface Place {
  /** The line number of the value's key. For a value without a key, its own first line. */
  readonly line: number;
  readonly from: number;
  readonly to: number;
  /** The places of the children, by key or index. Aliases and merge keys are not followed. */
  readonly inner: ReadonlyMap<string, Place>;
}

export interface YamlError {
  readonly line: number;
  readonly code: string;
  /** The cause and its remedy. It quotes no text of the file, which may be a secret. */
  readonly problem: string;
}

export interface YamlDocument {
  /** Plain JSON data. Incomplete if there are errors. */
  readonly data: unknown;
  readonly errors: readonly YamlError[];
  /** The line numbers of duplicate keys. `data` has the last value of each such key. */
  readonly repeated: readonly number[];
  /** The paths of values with Compose's `!reset` or `!override` tag. `data` omits reset keys. */
  readonly replaced: readonly string[][];
  readonly place: Place;
}

const schemas = {
  text: { schema: 'failsafe' },
  'text or null': { schema: 'failsafe', customTags: ['null' as const] },
  typed: { schema: 'core' },
};

/** The maximum size of a file after its aliases are expanded. */
const mostCharacters = 16_000_000;
/** The most aliases in a YAML document. The parser searches all of them to resolve each one. */
const mostAliases = 5_000;

/**
 * Parses each YAML document in `text`. Errors are returned, never thrown. If `scalars` is `text`,
 * every scalar stays a string, as it was written.
 */
export function parseYaml(text: string, scalars: keyof typeof schemas): YamlDocument[] {
  const lineCounter = new LineCounter();
  const lineAt = (offset = 0): number => lineCounter.linePos(offset).line;
  let size = 0;
  const count = (key: string, value: unknown): unknown => {
    size += key.length + (typeof value === 'string' ? value.length : 4);
    if (size > mostCharacters) throw new RangeError();
    return value;
  };
  const options = { ...schemas[scalars], merge: true, uniqueKeys: false, lineCounter };
  return parseAllDocuments(text, { ...options, logLevel: 'silent' }).map((document) => {
    const [repeated, replaced]: [number[], string[][]] = [[], []];
    let aliases = 0;
    function placeOf(node: unknown, path: string[], line: number): Place {
      const inner = new Map<string, Place>();
      const add = (key: string, start: unknown, value: unknown): void => {
        const at = isNode(start) ? lineAt(start.range?.[0]) : line;
        const isMerge = isScalar(start) && typeof start.value === 'symbol';
        if (inner.has(key) && !isMerge) repeated.push(at);
        if (/^!(reset|override)$/.test(tagOf(value))) replaced.push([...path, key]);
        inner.set(key, placeOf(value, [...path, key], at));
      };
      if (isAlias(node)) aliases++;
      if (isScalar(node) && losesDigits(node)) node.value = node.source;
      if (isSeq(node)) for (const [at, item] of node.items.entries()) add(`${at}`, item, item);
      if (isMap(node)) {
        for (const { key, value } of node.items) add(String(key), key, value);
        node.items = node.items.filter(({ value }) => tagOf(value) !== '!reset');
      }
      const range = isNode(node) ? node.range : undefined;
      return { line, from: lineAt(range?.[0]), to: lineAt(range?.[2]), inner };
    }
    const place = placeOf(document.contents, [], lineAt(document.range[0]));
    const errors = document.errors.map(({ code, pos }): YamlError => {
      return { line: lineAt(pos[0]), code, problem: `invalid YAML (${code}): correct the line` };
    });
    const failed = (problem: string): YamlDocument => {
      errors.push({ line: place.line, code: 'BAD_ALIAS', problem });
      return { data: null, errors, repeated, replaced, place };
    };
    if (aliases > mostAliases)
      return failed(`it has more than ${mostAliases} YAML aliases: use fewer`);
    try {
      // Converting to JSON throws for an alias that contains itself.
      const data = JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 }), count));
      return { data, errors, repeated, replaced, place };
    } catch {
      return failed('a YAML alias cannot be resolved: write its value in its place');
    }
  });
}

const tagOf = (node: unknown): string => (isNode(node) && node.tag) || '';

/** Whether the scalar would lose digits as a number, as a long id or `007` would. */
const losesDigits = ({ value, source = '' }: Scalar): boolean =>
  typeof value === 'number' && /^(0\d+|-?\d{16,})$/.test(source);
