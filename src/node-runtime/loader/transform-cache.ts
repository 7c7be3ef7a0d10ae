/**
 * Keeps what parsing derives from the files of packages, in `node_modules/.cache/ordeal`. An entry
 * is used only for the same text and the same loader, and is replaced otherwise.
 */
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isUserFile } from '../source/sites.ts';
import type { Source } from '../source/source.ts';
import { readCached, writeCached } from './disk-cache.ts';
import { namesIn, readText } from './package-files.ts';

const parser = createRequire(import.meta.url).resolve('acorn/package.json');
const packages = join(parser, '../..');
const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');
let loaderHash: string | undefined;

function hashOfLoader(): string {
  const folders = ['.', '../source'].map((one) => fileURLToPath(new URL(one, import.meta.url)));
  const files = folders.flatMap((folder) => namesIn(folder).map((name) => join(folder, name)));
  return hashOf([parser, ...files.filter((file) => /\.[jt]s$/.test(file))].map(readText).join());
}

/** `transform` must return JSON data that depends only on `kind` and the source's code. */
export function cachedTransform<T>(kind: string, source: Source, transform: () => T): T {
  if (isUserFile(source.path) || basename(packages) !== 'node_modules') return transform();
  loaderHash ??= hashOfLoader();
  const key = hashOf(loaderHash + source.code);
  const name = hashOf(`${import.meta.url} ${kind} ${source.path}`);
  const file = join(packages, '.cache/ordeal/modules', name);
  const stored = new TextDecoder().decode(readCached(file) ?? undefined);
  if (stored.startsWith(key)) return JSON.parse(stored.slice(key.length));
  const result = transform();
  writeCached(file, Buffer.from(key + JSON.stringify(result)));
  return result;
}
