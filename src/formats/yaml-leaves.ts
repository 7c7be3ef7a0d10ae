/** The scalars of a YAML file under dotted keys. Every value stays the text that was written. */
import { isMap, isNode, isSeq, LineCounter, parseAllDocuments } from 'yaml';

export interface Leaf {
  /** Such as `spec.roles.0`. */
  readonly key: string;
  readonly value: string;
  readonly line: number;
  readonly isNested: boolean;
}

/** Without a limit, one long key would be copied for each of its children. */
const longestKey = 300;

/** One list for each document. The `problem` quotes no text, which may be a secret. */
export function yamlLeaves(
  text: string,
  reject: (line: number, problem: string) => never,
): Leaf[][] {
  const lineCounter = new LineCounter();
  const lineAt = (offset = 0): number => lineCounter.linePos(offset).line;
  function leavesOf(data: unknown, node: unknown, path: string[], line: number): Leaf[] {
    if (typeof data !== 'object' || data === null) {
      const key = path.join('.').slice(-longestKey);
      return [{ key, value: String(data ?? '').trim(), line, isNested: path.length > 1 }];
    }
    const pairs = new Map(isMap(node) ? node.items.map((pair) => [String(pair.key), pair]) : []);
    if (isMap(node) && pairs.size < node.items.length)
      reject(line, 'a key occurs twice in this mapping: merge the two');
    return Object.entries(data).flatMap(([key, value]) => {
      const child = isSeq(node) ? node.items[Number(key)] : pairs.get(key)?.value;
      const start = pairs.get(key)?.key ?? child;
      const at = isNode(start) ? lineAt(start.range?.[0]) : line;
      return leavesOf(value, child, [...path, key.slice(-longestKey)], at);
    });
  }
  const options = { schema: 'failsafe', merge: true, uniqueKeys: false, lineCounter };
  return parseAllDocuments(text, { ...options, logLevel: 'silent' }).map((document) => {
    // Maven replaces values such as @project.version@ before anything parses the file.
    const error = document.errors.find(({ code }) => code !== 'BAD_SCALAR_START');
    if (error) reject(lineAt(error.pos[0]), `invalid YAML (${error.code}): correct the line`);
    const line = lineAt(document.range[0]);
    let data: unknown;
    try {
      // Converting to JSON throws for an alias that contains itself.
      data = JSON.parse(JSON.stringify(document.toJS()));
    } catch {
      reject(line, 'a YAML alias cannot be resolved: write its value in its place');
    }
    return leavesOf(data, document.contents, [], line);
  });
}
