/** Relates a container to the folders and programs of the repository. */

import { posix } from 'node:path';
import { basename, dirname, join, relative } from '../../../base/paths.ts';
import { isDirectory, isFile } from '../../../node-runtime/loader/package-files.ts';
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

/** A copy into one of these adds to the image's files, and a mount would hide the host's. */
const systemFolders =
  '(usr/(local/)?)?(s?bin|lib\\w*|share)|usr(/local)?|etc|opt|var|tmp|run|root|home';
const ofSystem = new RegExp(`^/(${systemFolders}|(proc|sys|dev)(/.*)?)?$`);

/** What the container has at another path than a program that runs in `cwd` would. */
export function mountsOf(container: Container, cwd: string, root: string): Record<string, string> {
  const { mounts, workdir } = container;
  const pairs = mounts.flatMap(({ from, to, isFolder }) => {
    if (!isInside(from, root) || !(isFile(from) || isDirectory(from))) return [];
    const isInto = isFile(from) && (isFolder || to === workdir || ofSystem.test(to));
    const at = isInto ? posix.join(to, basename(from)) : to;
    if (ofSystem.test(at)) return [];
    if (ofSystem.test(workdir) || !isInside(at, workdir)) return [[at, from]];
    const own = join(cwd, relative(workdir, at));
    return own === from || isDirectory(own) || isInside(cwd, from)
      ? []
      : [[relative(workdir, at), from]];
  });
  // Volumes come first in `mounts`, and cover what was copied.
  const distinct = pairs.filter(([at], index) => pairs.findIndex(([one]) => one === at) === index);
  return Object.fromEntries(
    [...(ofSystem.test(workdir) ? [] : [[workdir, cwd]]), ...distinct].sort(),
  );
}
