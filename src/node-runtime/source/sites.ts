/** Positions in the user's source files. User code is every file outside `node_modules`. */

import { getOrCreate } from '../../base/collections.ts';
import { isInstalled } from '../../base/paths.ts';
import { fileCache } from '../../base/project-cache.ts';
import { isFile, readText } from '../loader/package-files.ts';
import type { SourceSite } from '../probe/probe.ts';

const maxTextLength = 200;
const embedded = fileCache<string>();
const lines = fileCache<readonly string[]>();
const sites = fileCache<SourceSite>();

export const isUserFile = (path: string): boolean => !isInstalled(path);

/** Keeps the text that a source map carries; the compiled code was made from that version. */
export function rememberSource(file: string, text: string): void {
  embedded.set(file, text);
}

export function sourceText(file: string): string | null {
  return embedded.get(file) ?? (isFile(file) ? readText(file) : null);
}

/** Without `column`, the site is the first non-blank character of the line. */
export function siteAt(file: string, line: number, column?: number): SourceSite {
  const whole = linesOf(file)[line - 1] ?? '';
  column ??= whole.length - whole.trimStart().length + 1;
  const key = `${line}:${column}:${file}`;
  return getOrCreate(sites, key, () =>
    Object.freeze({ file, line, column, text: whole.trim().slice(0, maxTextLength) }),
  );
}

function linesOf(file: string): readonly string[] {
  return getOrCreate(lines, file, () => (sourceText(file) ?? '').split('\n'));
}
