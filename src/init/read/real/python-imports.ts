/** Follows the imports of a Python program by the names of its modules. */

import { basename, dirname } from '../../../base/paths.ts';
import type { Repository } from '../repository.ts';

const importStatement = /^[ \t]*(?:from [\w.]+ )?import[ \t]*(?:\([^)]*\)|.*)/gm;

const moduleOf = (file: string): string =>
  basename(file) === '__init__.py' ? basename(dirname(file)) : basename(file, '.py');

/** The entry, and those of `files` that it imports, directly or not. */
export function importedBy(
  repository: Repository,
  entry: string,
  files: readonly string[],
): string[] {
  const found = new Set([entry]);
  for (const file of found) {
    const names = new Set(repository.text(file).match(importStatement)?.join(' ').match(/\w+/g));
    for (const one of files) if (names.has(moduleOf(one))) found.add(one);
  }
  return [...found];
}
