/** Finds the files of an unpacked image. Its links lead where they do in a container. */

import { lstatSync, readFileSync, readlinkSync, type Stats } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { systemPath } from '../toolchain/search-path.ts';
import type { Image } from './image.ts';

/** As on Linux. */
const mostLinks = 40;
const mostTextBytes = 16 << 20;

/** The absolute `path` without links. It need not exist. Undefined if its links form a loop. */
export function resolvedIn({ root }: Image, path: string): string | undefined {
  const left = path.split('/');
  let [at, links] = ['/', 0];
  for (let name = left.shift(); name !== undefined; name = left.shift()) {
    at = join(at, name);
    if (!lstatOf(join(root, at))?.isSymbolicLink()) continue;
    if (++links > mostLinks) return undefined;
    const target = readlinkSync(join(root, at));
    at = target.startsWith('/') ? '/' : dirname(at);
    left.unshift(...target.split('/'));
  }
  return at;
}

/** The path of that file on the host. It is empty for a loop of links. */
export function hostPathIn(image: Image, path: string): string {
  const inside = resolvedIn(image, path);
  return inside === undefined ? '' : join(image.root, inside);
}

export const statIn = (image: Image, path: string): Stats | undefined =>
  lstatOf(hostPathIn(image, path));

/** The paths at which a program of that name may be, by the folders of `path`. */
export const placesOf = (name: string, cwd: string, path = systemPath): string[] =>
  (name.includes('/') ? ['.'] : path.split(':')).map((folder) => resolve(cwd, folder, name));

export const programIn = (
  image: Image,
  ...where: Parameters<typeof placesOf>
): string | undefined => placesOf(...where).find((path) => statIn(image, path)?.isFile());

/** Empty unless the image has such a regular file. */
export function textIn(image: Image, path: string): string {
  const file = statIn(image, path);
  const isText = file?.isFile() && file.size <= mostTextBytes && file.mode & 0o400;
  return isText ? readFileSync(hostPathIn(image, path), 'utf8') : '';
}

function lstatOf(path: string): Stats | undefined {
  try {
    return lstatSync(path);
  } catch {
    return undefined;
  }
}
