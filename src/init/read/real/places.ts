/** Relates a container to the folders and programs of the repository. */

import { basename, dirname, join, posix, relative } from 'node:path';
import { isDirectory } from '../../../node-runtime/loader/package-files.ts';
import type { Container } from '../containers/container.ts';
import { keywordsOf } from '../programs/programs.ts';
import { isInside, unique } from '../repository.ts';
import type { RealLaunch } from './language.ts';

/** What a path of the container may stand for, the likeliest first. */
export function hostPathsOf({ mounts, workdir, context }: Container, path: string): string[] {
  const inner = posix.resolve(workdir, path);
  const mapped = mounts
    .filter(({ from, to }) => isInside(inner, to) && (inner === to || isDirectory(from)))
    .sort((a, b) => b.to.length - a.to.length)
    .flatMap(({ from, to }) =>
      isDirectory(from) || basename(from) === basename(inner)
        ? join(from, relative(to, inner))
        : [],
    );
  // A copied folder keeps its own name in the repository, as in `COPY app ./app`.
  const parents = mounts
    .filter(({ from, to }) => isDirectory(from) && dirname(to) === workdir)
    .map(({ from }) => join(dirname(from), relative(workdir, inner)));
  return unique([
    ...mapped,
    ...parents,
    ...(context ? [join(context, relative(workdir, inner))] : []),
  ]);
}

/** The one program that fits the container best, by its Dockerfile's place and then by name. */
export function likeliest(container: Container, programs: readonly RealLaunch[]): RealLaunch[] {
  const { dockerfile, context, name, image } = container;
  const keys = [name, basename(image)].map(keywordsOf).filter(Boolean);
  const within = (folder: string | null): RealLaunch[] =>
    programs.filter(({ entry }) => folder !== null && isInside(entry, folder));
  const named = programs.filter((one) => keys.includes(keywordsOf(one.name)));
  const groups = [within(dockerfile && dirname(dockerfile)), within(context), named];
  return groups.find(({ length }) => length === 1) ?? [];
}

/** For a scenario that also runs in another checkout. */
export const commandPath = (cwd: string, path: string): string =>
  relative(cwd, path).replace(/^(?!\.\.?\/)(?=[^/]*$)/, './');
