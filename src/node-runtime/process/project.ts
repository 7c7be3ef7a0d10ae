/** The directories of a program: the project whose files it sees, and where it starts. */
import { dirname, fileURLToPath, resolve } from '../../base/paths.ts';
import { isDirectory, realPath } from '../loader/package-files.ts';
import { packageAround } from '../loader/resolve.ts';
import { isWithin } from '../project-root.ts';

export interface Project {
  readonly root: string;
  /** `root`, or a directory inside it. */
  readonly cwd: string;
}

/** The root is the nearest package above the entry, unless `cwd` lies outside that package. */
export function projectOf(entry: string, cwd: string | URL | undefined): Project {
  const file = realPath(entry);
  const found = packageAround(file)?.directory;
  const root = found === undefined || found === '/' ? dirname(file) : found;
  if (cwd === undefined) return { root, cwd: root };
  const start = directoryPath(cwd);
  return { root: isWithin(root, start) ? root : start, cwd: start };
}

/** The real path of a working directory. Throws when it is not a directory. */
export function directoryPath(directory: string | URL): string {
  const text = String(directory);
  const path = resolve(text.startsWith('file:') ? fileURLToPath(text) : text);
  if (!isDirectory(path)) throw new Error(`the working directory ${path} is not a directory`);
  return realPath(path);
}
