/** The scalars of a YAML file under dotted keys. Every value stays the text that was written. */
import { type Place, parseYaml } from './yaml.ts';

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
  return parseYaml(text, 'text').map(({ data, errors, repeated, place }) => {
    // Maven replaces values such as @project.version@ before anything parses the file.
    const error = errors.find(({ code }) => code !== 'BAD_SCALAR_START');
    if (error) reject(error.line, error.problem);
    if (repeated.length > 0) reject(repeated[0]!, 'a key occurs twice: merge the two');
    return leavesOf(data, [], place.line, place);
  });
}

function leavesOf(data: unknown, path: string[], line: number, place?: Place): Leaf[] {
  if (typeof data !== 'object' || data === null) {
    const key = path.join('.').slice(-longestKey);
    return [{ key, value: String(data ?? '').trim(), line, isNested: path.length > 1 }];
  }
  return Object.entries(data).flatMap(([key, value]) => {
    const inner = place?.inner.get(key);
    return leavesOf(value, [...path, key.slice(-longestKey)], inner?.line ?? line, inner);
  });
}
