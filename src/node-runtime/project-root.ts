/**
 * Finds a project's root folder. Takes native or portable (forward-slash) paths, and returns
 * portable ones.
 */
import { dirname, join, portablePath } from '../base/paths.ts';
import { homeFolder, isDirectory, isFile } from './loader/package-files.ts';

const projectFiles = [
  'package.json',
  'pnpm-workspace.yaml',
  'lerna.json',
  'nx.json',
  'compose.yaml',
  'compose.yml',
  'docker-compose.yaml',
  'docker-compose.yml',
];

export const isWithin = (directory: string, path: string): boolean =>
  path === directory || path.startsWith(`${directory}/`);

/**
 * Returns the root of the project that contains `folder`: the nearest Git repository, else the
 * outermost folder with a package, workspace or Compose file, else `folder`. HOME holds secrets, so
 * it and the folders above it count only if they have both `.git` and such a file. Folders that
 * `mayBeRoot` rejects are skipped.
 */
export function projectRoot(folder: string, mayBeRoot = (_: string): boolean => true): string {
  const hasProjectFile = (one: string): boolean =>
    projectFiles.some((name) => isFile(join(one, name)));
  const folders = upFrom(folder)
    .filter(mayBeRoot)
    .filter((one) => !isWithin(one, homeFolder()) || (hasGit(one) && hasProjectFile(one)));
  return folders.find(hasGit) ?? folders.findLast(hasProjectFile) ?? portablePath(folder);
}

/** The root of the nearest Git repository, where files for Git and GitHub belong. */
export const gitRoot = (folder: string): string | undefined => upFrom(folder).find(hasGit);

/** Whether `folder` has a `.git`, which is a file in a worktree or a submodule. */
const hasGit = (folder: string): boolean =>
  isDirectory(join(folder, '.git')) || isFile(join(folder, '.git'));

/** Returns `folder` and its ancestors, nearest first, without the root of the file system. */
function upFrom(folder: string): string[] {
  const [own, above] = [portablePath(folder), dirname(folder)];
  return own === above ? [] : [own, ...upFrom(above)];
}
