/**
 * The worker's side of `--watch`. Ordeal's own loader can read a service again, but the runtime keeps
 * a scenario's modules for good. So a worker goes on only if nothing but services' sources changed.
 */

import { readFileSync, statSync } from 'node:fs';
import { nativePath, portablePath } from '../../base/paths.ts';
import { clearProjectCaches } from '../../base/project-cache.ts';
import { filesRead } from '../../node-runtime/loader/package-files.ts';
import { isUserFile } from '../../node-runtime/source/sites.ts';
import { hasSource } from '../../node-runtime/source/source.ts';
import { importsIn } from '../code-digest.ts';
import { loadedScenarios } from '../scenarios.ts';
import { isOwnCode } from '../self.ts';

const computedImport = /\b(import|require)\s*\((?!\s*['"][^'"]*['"]\s*[,)])/;
/** The service sources that earlier rounds loaded. A cancelled round may not have got that far. */
const sources = new Set<string>();

/** False if the worker must be replaced. `sinceMs` is the time of its first task. */
export function refresh(files: readonly string[], sinceMs: number): boolean {
  const edited = files.map(portablePath);
  const isNewer = (path: string): boolean =>
    (statSync(nativePath(path), { throwIfNoEntry: false })?.ctimeMs ?? Infinity) >= sinceMs;
  // A scenario may also have read a JSON file as data.
  for (const path of edited) if (hasSource(path) && !path.endsWith('.json')) sources.add(path);
  if (!edited.every((path) => sources.has(path))) return false;
  if ([...filesRead().keys()].some((path) => !isUserFile(path) && isNewer(path))) return false;
  const modules = new Set([...loadedScenarios].map(portablePath));
  for (const path of modules) {
    if (edited.includes(path) || isNewer(path)) return false;
    if (!isUserFile(path) || isOwnCode(path)) continue;
    const text = readFileSync(nativePath(path), 'utf8');
    if (computedImport.test(text)) return false;
    for (const imported of importsIn(text, path)) modules.add(imported);
  }
  clearProjectCaches();
  return true;
}
