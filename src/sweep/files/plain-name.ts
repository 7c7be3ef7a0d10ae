import { UsageError } from '../exit.ts';

/** Whether a name from a file, a scenario or a queue is a single path segment. */
export const isPlainName = (name: string): boolean =>
  name !== '' && name !== '.' && name !== '..' && !/[/\\\0]/.test(name);

/** Returns the name, or throws a UsageError if it is a path. */
export function plainName(name: string): string {
  if (isPlainName(name)) return name;
  throw new UsageError(`${JSON.stringify(name)} cannot name a result directory: it is a path`);
}
