/** The directories of a program: the project whose files it sees, and where it starts. */
import { dirname, fileURLToPath, join, resolve } from '../../base/paths.ts';
import { isDirectory, isFile, readText, realPath } from '../loader/package-files.ts';
import { packageAround } from '../loader/resolve.ts';

export interface Project {
  readonly root: string;
  /** `root`, or a directory inside it. */
  readonly cwd: string;
}

export const isWithin = (directory: string, path: string): boolean =>
  path === directory || path.startsWith(`${directory}/`);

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

const repositoryMarkers = ['.git', 'pnpm-workspace.yaml', 'lerna.json', 'nx.json'];
const composeFiles = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

/** The nearest workspace or Git root, else the nearest folder above with a compose file, else `root`. */
export function repositoryOf(root: string): string {
  let composed: string | undefined;
  for (let folder = root; folder !== dirname(folder); folder = dirname(folder)) {
    const has = (name: string): boolean =>
      isFile(join(folder, name)) || isDirectory(join(folder, name));
    const manifest = join(folder, 'package.json');
    const isWorkspace = isFile(manifest) && /"workspaces"\s*:/.test(readText(manifest));
    if (isWorkspace || repositoryMarkers.some(has)) return folder;
    if (folder !== root && composeFiles.some(has)) composed ??= folder;
  }
  return composed ?? root;
}
