/** Which of the user's files go through a compiler before they run. */

import { isInstalled, join } from '../../base/paths.ts';
import { projectCache } from '../../base/project-cache.ts';
import { isFile, readText } from '../loader/package-files.ts';
import { foldersAbove } from '../runtimes/markers.ts';
import { isTypeScript } from './compiler.ts';

const compilers = /"(@babel\/(cli|node|register)|babel-(cli|register)|sucrase|esm)"\s*:/;
const known = projectCache<boolean>();

/** TypeScript, and JavaScript with `import` or `export` that Babel would turn into CommonJS. */
export function isCompiled(path: string): boolean {
  if (!path.endsWith('.js') || isInstalled(path)) return isTypeScript(path);
  if (!known.has(path)) known.set(path, isForBabel(path));
  return known.get(path)!;
}

function isForBabel(path: string): boolean {
  const manifest = foldersAbove(path)
    .map((folder) => join(folder, 'package.json'))
    .find(isFile);
  if (manifest === undefined || !isFile(path)) return false;
  const text = readText(manifest);
  if (!compilers.test(text) || /"type"\s*:\s*"module"/.test(text)) return false;
  return /^(import|export)[\s{*]/m.test(readText(path));
}
