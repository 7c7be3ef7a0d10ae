/**
 * The worker's side of `--watch`. Ordeal's own loader can read a service again, and a real process
 * reads its files at each start. But the runtime keeps a scenario's modules for good, with whatever
 * they have read. So a worker goes on only if no edited file can have got into a scenario.
 */

import { readFileSync, statSync } from 'node:fs';
import { nativePath, portablePath } from '../../base/paths.ts';
import { clearProjectCaches } from '../../base/project-cache.ts';
import { filesRead, foldersListed } from '../../node-runtime/loader/package-files.ts';
import { isUserFile } from '../../node-runtime/source/sites.ts';
import { hasSource } from '../../node-runtime/source/source.ts';
import { importsIn } from '../code-digest.ts';
import { loadedScenarios } from '../scenarios.ts';
import { isOwnCode } from '../self.ts';

const computedImport = /\b(import|require)\s*\((?!\s*['"][^'"]*['"]\s*[,)])/;
/** These modules read no file, or only through `package-files.ts`, which lists what it has read. */
const harmlessImport = /^(ordeal(\/.*)?|(node:)?(assert(\/strict)?|buffer|crypto|path|url))$/;
/** The ways to read a file or run a build without an import that shows it. */
const hiddenRead = /\b(Bun|Deno|fetch|getBuiltinModule|loadEnvFile|readPlan)\b/;
/** The runtime keeps some of these too, such as `package.json`. */
const settingsFile = /\.(jsonc?|toml)$|\/\.env[^/]*$/;
/** Ordeal reads the source of a real process only to quote it. */
const quotedSource = /\.(py|go|java|kt|scala)$/;

/** The service sources that earlier rounds loaded. A cancelled round may not have got that far. */
const sources = new Set<string>();
/** The other files and folders that Ordeal has read, also in earlier rounds, such as migrations. */
const data = new Set<string>();

/** False if the worker must be replaced. `sinceMs` is the time of its first task. */
export function refresh(files: readonly string[], sinceMs: number): boolean {
  const edited = files.map(portablePath);
  const isNewer = (path: string): boolean =>
    (statSync(nativePath(path), { throwIfNoEntry: false })?.ctimeMs ?? Infinity) >= sinceMs;
  // A scenario may also have read a JSON file as data.
  for (const path of edited) if (hasSource(path) && !path.endsWith('.json')) sources.add(path);
  for (const path of [...filesRead().keys(), ...foldersListed().keys()])
    if (isUserFile(path) && !quotedSource.test(path)) data.add(path);
  const others = edited.filter((path) => !sources.has(path));
  if (others.some((path) => isOwnCode(path) || settingsFile.test(path) || isData(path)))
    return false;
  if ([...filesRead().keys()].some((path) => !isUserFile(path) && isNewer(path))) return false;
  // The runtime also keeps the error of a module.
  if ([...loadedScenarios.values()].includes(false)) return false;
  const modules = new Set([...loadedScenarios.keys()].map(portablePath));
  for (const path of modules) {
    if (edited.includes(path) || isNewer(path)) return false;
    if (!isUserFile(path) || isOwnCode(path)) continue;
    const text = readFileSync(nativePath(path), 'utf8');
    const imports = importsIn(text, path);
    if (computedImport.test(text) || (others.length > 0 && mayReadFiles(text, imports)))
      return false;
    for (const imported of imports.values()) if (imported !== '') modules.add(imported);
  }
  clearProjectCaches();
  return true;
}

const isData = (path: string): boolean => [...data].some((one) => `${path}/`.startsWith(`${one}/`));

/** Whether that module of a scenario can itself read a file, or start a program such as a build. */
export const mayReadFiles = (text: string, imports: ReadonlyMap<string, string>): boolean =>
  hiddenRead.test(text) ||
  [...imports].some(
    ([name, path]) => !harmlessImport.test(name) && (path === '' || !isUserFile(path)),
  );
