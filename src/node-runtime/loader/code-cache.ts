/** Keeps V8's bytecode of a large CommonJS file between runs, also where no compile cache is on. */
import { createRequire } from 'node:module';
import { basename, dirname } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { cacheFile, readCached, writeCached } from './disk-cache.ts';
import { readOnce } from './package-files.ts';

/** Runs the file and returns its exports. `version` must change whenever its text does. */
export function requireCached(path: string, version: string): unknown {
  const require = createRequire(path);
  if ('Deno' in globalThis || 'Bun' in globalThis) return require(path);
  // The tag covers V8's version and flags, which differ between the command and its workers.
  const file = cacheFile(`v8-code/${basename(path)}-${version}-${cachedDataVersionTag()}`);
  if (file === null) return require(path);
  const cachedData = readCached(file) ?? undefined;
  const code = `(function (exports, require, module, __filename, __dirname) {${readOnce(path)}\n})`;
  const script = new Script(code, { filename: path, cachedData });
  const module = { exports: {} };
  script.runInThisContext()(module.exports, require, module, path, dirname(path));
  if (script.cachedDataRejected !== false) writeCached(file, script.createCachedData());
  return module.exports;
}
