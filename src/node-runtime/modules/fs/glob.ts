/** `fs.globSync`: walks the simulated disk, one segment of the pattern at a time. */
import { posix } from 'node:path';
import { fileURLToPath } from '../../../base/paths.ts';
import { RefusedError } from '../../loader/refused.ts';
import type { Files } from './files.ts';
import { Dirent } from './stats.ts';

export interface GlobOptions {
  readonly cwd?: string | URL;
  readonly exclude?: readonly string[] | ((entry: string | Dirent) => boolean);
  readonly withFileTypes?: boolean;
}

const isPattern = (segment: string): boolean => /[*?[{(]/.test(segment);

/** A wildcard matches no leading dot, which Bun's `matchesGlob` would allow. */
const matches = (name: string, segment: string): boolean =>
  (!name.startsWith('.') || /(^|[{,(|[])\./.test(segment)) && posix.matchesGlob(name, segment);

export function glob(
  files: Files,
  patterns: string | string[],
  options: GlobOptions = {},
): unknown[] {
  const { cwd = '.', exclude = [], withFileTypes = false } = options;
  const base = cwd instanceof URL ? fileURLToPath(cwd) : files.absolute(cwd);
  const place = (path: string): string => posix.resolve(base, path);
  const isDirectory = (path: string): boolean => files.stat(place(path)).isDirectory();
  const shown = (path: string): string | Dirent => {
    const kind = isDirectory(path) ? 'directory' : 'file';
    return withFileTypes
      ? new Dirent(posix.basename(path), posix.dirname(place(path)), kind)
      : path;
  };
  const isExcluded = (path: string): boolean =>
    typeof exclude !== 'function' && exclude.some((pattern) => posix.matchesGlob(path, pattern));
  /** Node asks a function about the path of a folder that it enters, and about a name under `**`. */
  const isRejected = (path: string, asked: string): boolean =>
    typeof exclude === 'function' && exclude(withFileTypes ? shown(path) : asked);
  const found = new Set<string>();
  const visit = (path: string, segments: readonly string[], isDeep = false): void => {
    if (!files.exists(place(path)) || (path !== '.' && isExcluded(path))) return;
    const [segment, ...rest] = segments;
    if (segment === undefined) found.add(path);
    else if (!isDirectory(path)) {
      if (segment === '**' && rest.length === 0) found.add(path);
    } else if (path !== '.' && isRejected(path, path)) return;
    else if (!isPattern(segment)) visit(segment === '' ? path : posix.join(path, segment), rest);
    else {
      if (segment === '**') visit(path, rest, true);
      for (const { name } of files.list(place(path)).filter((one) => matches(one.name, segment))) {
        const inner = posix.join(path, name);
        if ((isDeep || segment === '**') && isRejected(inner, name)) continue;
        visit(inner, segment === '**' ? segments : rest);
      }
    }
  };
  for (const pattern of [patterns].flat()) {
    if (/\{[^}]*\//.test(pattern))
      throw new RefusedError('a slash within the braces of a glob', 'pass a list of patterns');
    visit(pattern.startsWith('/') ? '/' : '.', pattern.split('/'));
  }
  return [...found].map(shown);
}
