/** Chooses the folders of the host that the container sees. */

import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve, sep } from 'node:path';
import { nativePath } from '../../base/paths.ts';
import { projectRoot } from '../../node-runtime/project-root.ts';
import { isFolder, upFrom } from '../../processes/files/root.ts';
import { UsageError } from '../../sweep/exit.ts';
import { packageRoot } from '../../sweep/self.ts';
import { linkedPackages } from './packages.ts';

/** Mounting one of these would hide the image's own files. */
const ofImage = /^\/(s?bin|etc|lib(64)?|run|usr(\/local)?(\/(s?bin|lib))?|var|(proc|sys)(\/.*)?)?$/;

export const isInside = (path: string, folder: string): boolean =>
  join(path, sep).startsWith(join(folder, sep));

/** The project, Ordeal with its packages, and what `paths` need. None is inside another. */
export function sharedFolders(paths: readonly string[]): string[] {
  const named = paths.map((path) => resolve(path)).filter((path) => !path.startsWith('/dev/'));
  const places = [process.cwd(), ...named.map((path) => upFrom(path).find(isFolder) ?? sep)];
  const projects = [...places, ...places.map((one) => realpathSync(one))].flatMap(projectAround);
  const acorn = createRequire(import.meta.url).resolve('acorn/package.json');
  // A global installation has its packages inside.
  const packages = isInside(acorn, packageRoot) ? [] : upFrom(acorn).filter(isPackages).slice(-1);
  const linked = upFrom(process.cwd()).flatMap(linkedPackages);
  const given = [...projects, resolve(packageRoot), ...packages, ...linked];
  const all = [...new Set([...given, ...given.map((one) => realpathSync(one))])];
  const wrong = all.find((one) => ofImage.test(one) || one.startsWith('\\\\'));
  if (wrong !== undefined)
    throw new UsageError(
      `--in-container: ${wrong} cannot be shared with a container: use a folder of the project`,
    );
  return outermost(all);
}

export const outermost = (folders: readonly string[]): string[] =>
  [...new Set(folders)].filter((one) => !folders.some((it) => it !== one && isInside(one, it)));

const isPackages = (folder: string): boolean => folder.endsWith(`${sep}node_modules`);

/** The project's root, and each node_modules that Node would search. */
const projectAround = (folder: string): string[] => [
  nativePath(projectRoot(folder)),
  ...upFrom(folder)
    .map((one) => join(one, 'node_modules'))
    .filter(isFolder),
];
