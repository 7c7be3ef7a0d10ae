/**
 * Keeps what parsing derives from the files of packages, in `node_modules/.cache/ordeal`. An entry
 * is used only for the same text and the same loader, and is replaced otherwise.
 */
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { fileURLToPath, join } from '../../base/paths.ts';
import { isUserFile } from '../source/sites.ts';
import type { Source } from '../source/source.ts';
import { cacheFile, readCached, writeCached } from './disk-cache.ts';
import { namesIn, readText } from './package-files.ts';

const parser = createRequire(import.meta.url).resolve('acorn/package.json');
const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');
let loaderHash: string | undefined;

function hashOfLoader(): string {
  const folders = ['.', '../source'].map((one) => fileURLToPath(new URL(one, import.meta.url)));
  const files = folders.flatMap((folder) => namesIn(folder).map((name) => join(folder, name)));
  const texts = [parser, ...files.filter((file) => /(?<!\.d)\.[jt]s$/.test(file))].map(readText);
  // In the package this is the folder of the chunks, whose names are hashes of their contents.
  return hashOf([...texts, ...namesIn(import.meta.dirname)].join());
}

/** `transform` must return JSON data that depends only on `kind` and the source's code. */
export function cachedTransform<T>(kind: string, source: Source, transform: () => T): T {
  const file = cacheFile(`modules/${hashOf(`${import.meta.url} ${kind} ${source.path}`)}`);
  if (isUserFile(source.path) || file === null) return transform();
  loaderHash ??= hashOfLoader();
  const key = hashOf(loaderHash + source.code);
  const stored = new TextDecoder().decode(readCached(file) ?? undefined);
  if (stored.startsWith(key)) return JSON.parse(stored.slice(key.length));
  const result = transform();
  writeCached(file, Buffer.from(key + JSON.stringify(result)));
  return result;
}
