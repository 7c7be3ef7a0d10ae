/**
 * The project files that trials have read and that no scenario's digest covers: migrations, and any
 * path that a program computes. Two parts of a sweep must agree on each file that both have read.
 */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { isInstalled, join, relative } from '../base/paths.ts';
import { filesRead, foldersListed, isFile } from '../node-runtime/loader/package-files.ts';
import { isCovered, scenarioDigest } from './code-digest.ts';
import { isOwnCode } from './self.ts';
import type { AnyScenario } from './systems.ts';

/** Digests by relative path. The path of a folder ends with `/`, and its digest is of its names. */
export type Reads = Readonly<Record<string, string>>;

const digests = new WeakMap<object, string>();

function digestOf(content: Uint8Array | readonly string[]): string {
  if (!digests.has(content)) {
    const hashed = content instanceof Uint8Array ? content : content.join('/');
    digests.set(content, createHash('sha256').update(hashed).digest('hex').slice(0, 16));
  }
  return digests.get(content)!;
}

/** Of all trials of this process so far. */
export function readsOf(file: string, scenario: AnyScenario): Reads {
  scenarioDigest(file, scenario);
  const isProjects = (path: string): boolean => !isInstalled(`${path}/`) && !isOwnCode(path);
  const nameOf = (path: string): string => relative(process.cwd(), path);
  const files = [...filesRead()].filter(([path]) => isProjects(path) && !isCovered(path));
  // Results and blobs are written to the root of a package.
  const folders = [...foldersListed()].filter(
    ([path]) => isProjects(path) && nameOf(path) !== '' && !isFile(join(path, 'package.json')),
  );
  return Object.fromEntries([
    ...files.map(([path, bytes]) => [nameOf(path), digestOf(bytes)]),
    ...folders.map(([path, names]) => [`${nameOf(path)}/`, digestOf(names)]),
  ]);
}

/** The first path for which the two have different contents. */
export const conflictOf = (some: Reads = {}, others: Reads = {}): string | undefined =>
  Object.keys(some).find((path) => (others[path] ?? some[path]) !== some[path]);

/** The first path whose content on this machine is not what was read. */
export const changedOf = (reads: Reads = {}): string | undefined =>
  Object.keys(reads).find((path) => {
    try {
      const content = path.endsWith('/') ? readdirSync(path).sort() : readFileSync(path);
      return digestOf(content) !== reads[path];
    } catch {
      return true;
    }
  });
