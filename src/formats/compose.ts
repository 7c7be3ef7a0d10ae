/** One Compose file, in YAML or JSON. Every value stays the text that was written. */
import { isNode, isPair, isScalar, LineCounter, parseDocument, visit } from 'yaml';

export interface ComposeFile {
  readonly data: Record<string, unknown>;
  /** The paths of the values that are tagged `!reset` or `!override`. `data` lacks the former. */
  readonly replaced: readonly string[][];
  /** It quotes no text, which may be a secret. `data` is then empty. */
  readonly error?: { readonly line: number; readonly problem: string };
  /** The lines of the keys that their map has already. `data` has the last value. */
  readonly repeated: readonly number[];
  /** The first and last line of a service. */
  linesOf(service: string): readonly [from?: number, to?: number];
}

/** Of the file with its aliases expanded. */
const mostCharacters = 16_000_000;
/** Resolving one alias searches all of them. */
const mostAliases = 5_000;

export function parseCompose(text: string): ComposeFile {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, {
    schema: 'failsafe',
    customTags: ['null'],
    merge: true,
    uniqueKeys: false,
    logLevel: 'silent',
    lineCounter,
  });
  const lineAt = (offset: number): number => lineCounter.linePos(offset).line;
  const linesOf = (service: string): [number?, number?] => {
    const node = document.getIn(['services', service], true);
    return isNode(node) && node.range ? [lineAt(node.range[0]), lineAt(node.range[2])] : [];
  };
  const replaced: string[][] = [];
  const repeated: number[] = [];
  const failed = (line: number, problem: string): ComposeFile => ({
    data: {},
    replaced,
    repeated,
    error: { line, problem },
    linesOf,
  });
  const [error] = document.errors;
  if (error) return failed(lineAt(error.pos[0]), `invalid YAML (${error.code}): correct the line`);
  let aliases = 0;
  visit(document, {
    Alias: () => void aliases++,
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const key of items.map((one) => one.key).filter(isScalar)) {
        if (seen.has(key.value)) repeated.push(lineAt(key.range![0]));
        seen.add(key.value);
      }
    },
    Pair(_, pair, above) {
      const tag = isNode(pair.value) ? pair.value.tag : undefined;
      if (tag === '!reset' || tag === '!override')
        replaced.push([...above, pair].filter(isPair).map(({ key }) => String(key)));
      return tag === '!reset' ? visit.REMOVE : undefined;
    },
  });
  if (aliases > mostAliases)
    return failed(1, `it has more than ${mostAliases} YAML aliases: use fewer`);
  let size = 0;
  const count = (key: string, value: unknown): unknown => {
    size += key.length + (typeof value === 'string' ? value.length : 4);
    if (size > mostCharacters) throw new RangeError();
    return value;
  };
  try {
    // Converting to JSON throws for an alias that contains itself.
    const data = JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 }) ?? {}, count));
    return { data, replaced, repeated, linesOf };
  } catch {
    return failed(1, 'a YAML alias cannot be resolved: give the output of docker compose config');
  }
}

/** An `environment` or `args`, as a list or a map. Null takes the value from the shell. */
export function variablesIn(given: unknown): [name: string, value: string | null][] {
  const pairs: unknown[][] = Array.isArray(given)
    ? given.map((entry) => String(entry).split(/=(.*)/s))
    : Object.entries(typeof given === 'object' ? (given ?? {}) : {});
  return pairs.map(([name, value = null]) => [
    String(name).trim(),
    value === null ? null : `${value}`,
  ]);
}
