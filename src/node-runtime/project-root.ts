/** Where a project begins. It takes native or portable paths, and returns portable ones. */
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
 * The Git repository around `folder`. Without one, it is the outermost folder with a package, a
 * workspace or a Compose file, or else `folder`. HOME holds secrets, so it and the folders above it
 * count only if they have both `.git` and such a file. Folders that `mayBeRoot` rejects are
 * skipped.
 */
export function projectRoot(folder: string, mayBeRoot = (_: string): boolean => true): string {
  const hasProjectFile = (one: string): boolean =>
    projectFiles.some((name) => isFile(join(one, name)));
  const folders = upFrom(folder)
    .filter(mayBeRoot)
    .filter((one) => !isWithin(one, homeFolder()) || (hasGit(one) && hasProjectFile(one)));
  return folders.find(hasGit) ?? folders.findLast(hasProjectFile) ?? portablePath(folder);
}

/** The nearest Git repository, for the files that only Git and GitHub read. */
export const gitRoot = (folder: string): string | undefined => upFrom(folder).find(hasGit);

/** In a worktree or a submodule, `.git` is a file. */
const hasGit = (folder: string): boolean =>
  isDirectory(join(folder, '.git')) || isFile(join(folder, '.git'));

/** Without the root of the file system. */
function upFrom(folder: string): string[] {
  const [own, above] = [portablePath(folder), dirname(folder)];
  return own === above ? [] : [own, ...upFrom(above)];
}
