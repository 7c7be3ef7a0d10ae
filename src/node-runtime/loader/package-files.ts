/**
 * The files of packages, read from the real disk: code is not part of the simulated world, just as
 * the code of the cluster is not. Apart from `disk-cache.ts`, only this file touches the outside.
 * It takes native and portable paths (base/paths.ts), and returns portable ones.
 * It only reads. What was read is kept, so that all trials of a sweep see the same code.
 */

import fs, { type Stats } from 'node:fs';
import { homedir } from 'node:os';
import { nativePath, portablePath } from '../../base/paths.ts';
import { fileCache } from '../../base/project-cache.ts';

// Taken once: the guard lets this file pass, but captures a stack for each call to find that out.
const { readdirSync, readFileSync, realpathSync, statSync } = fs;

import { getOrCreate } from '../../base/collections.ts';
import { fileURLToPath, resolve } from '../../base/paths.ts';

type Kind = 'file' | 'directory' | 'nothing';

const kinds = fileCache<Kind>();
const contents = fileCache<Uint8Array>();
const listings = fileCache<readonly string[]>();
const realPaths = fileCache<string>();

export const isFile = (path: string): boolean => kindOf(path) === 'file';
export const isDirectory = (path: string): boolean => kindOf(path) === 'directory';

/** What this process has read so far, in that order. */
export const filesRead = (): ReadonlyMap<string, Uint8Array> => contents;
export const foldersListed = (): ReadonlyMap<string, readonly string[]> => listings;

/** The bytes of a file; whoever gets them does not change them. */
export function readBytes(path: string): Uint8Array {
  return getOrCreate(contents, portablePath(path), () => readFileSync(nativePath(path)));
}

/** Takes a file URL, or a path from the real working directory. */
export const absolutePath = (file: string | URL): string =>
  String(file).startsWith('file:') ? fileURLToPath(String(file)) : resolve(String(file));

/** A data file of a scenario, by path or file URL. Throws an Error that says what is wrong. */
export function readDataFile(file: string | URL, mostBytes: number): Uint8Array {
  const path = absolutePath(file);
  const found = contents.has(path) ? null : statOf(path);
  if (found === undefined || found?.isFile() === false) throw new Error(`${path} is not a file`);
  if ((found?.size ?? 0) > mostBytes)
    throw new Error(`${path} is larger than ${mostBytes / 1_048_576} MiB: use a part of it`);
  return readBytes(path);
}

export function readText(path: string): string {
  return new TextDecoder().decode(readBytes(path));
}

/** For a large file of Ordeal's own that is read once: its bytes are not kept. */
export const readOnce = (path: string): string => readFileSync(nativePath(path), 'utf8');

/** The files and folders in a directory, by name, without links. The listing is not kept. */
export function entriesOnce(
  directory: string,
): { name: string; isFolder: boolean; size: number }[] {
  try {
    return readdirSync(nativePath(directory), { withFileTypes: true })
      .filter((one) => one.isDirectory() || one.isFile())
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map((one) => {
        const size = one.isFile() ? statSync(nativePath(resolve(directory, one.name))).size : 0;
        return { name: one.name, isFolder: one.isDirectory(), size };
      });
  } catch {
    return [];
  }
}

export function namesIn(directory: string): readonly string[] {
  return getOrCreate(listings, portablePath(directory), () =>
    readdirSync(nativePath(directory)).sort(),
  );
}

/** The path without symbolic links, by which a module is known. */
export function realPath(path: string): string {
  return getOrCreate(realPaths, path, () => portablePath(realpathSync(nativePath(path))));
}

/** Without links. Empty if the user has none. */
export function homeFolder(): string {
  try {
    return realPath(homedir());
  } catch {
    return '';
  }
}

/** A path that leads through a file, or may not be read, names nothing. */
function statOf(path: string): Stats | undefined {
  try {
    return statSync(nativePath(path), { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

function kindOf(path: string): Kind {
  let kind = kinds.get(path);
  if (kind === undefined) {
    const found = statOf(path);
    kind = found?.isFile() ? 'file' : found?.isDirectory() ? 'directory' : 'nothing';
    kinds.set(path, kind);
  }
  return kind;
}
