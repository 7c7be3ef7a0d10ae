/** Like `JSON.stringify`, but throws if parsing the text would give a different value. */
export function toJson(value: unknown): string {
  const problem = findProblem(value, 0);
  if (!problem) return JSON.stringify(value);
  throw new TypeError(
    `JSON cannot store ${problem.what} (at $${problem.path.slice(0, 100)}). ` +
      'Convert it to plain data, or pass a serde that can store it.',
  );
}

const maxDepth = 200;

function findProblem(value: unknown, depth: number): { what: string; path: string } | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (Number.isFinite(value)) return undefined;
  if (typeof value === 'number' || value === undefined) return { what: String(value), path: '' };
  if (typeof value !== 'object') return { what: `a ${typeof value}`, path: '' };
  if (depth > maxDepth) return { what: `a cycle or more than ${maxDepth} levels`, path: '' };
  const isArray = Array.isArray(value);
  // Object.prototype differs between realms, so look at the length of the chain.
  const prototype = Object.getPrototypeOf(value);
  if (!isArray && prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    return { what: `an instance of ${value.constructor?.name}`, path: '' };
  }
  for (const name of isArray ? value.keys() : Object.keys(value)) {
    const item = (value as Record<string, unknown>)[name];
    // An omitted property reads back as undefined.
    if (item === undefined && !isArray) continue;
    const problem = findProblem(item, depth + 1);
    if (problem) return { ...problem, path: (isArray ? `[${name}]` : `.${name}`) + problem.path };
  }
  return undefined;
}
