/**
 * Where this command lies and how it is called: it runs the sources, or what was built of them,
 * which lies one folder deeper.
 */

import { existsSync, realpathSync } from 'node:fs';
import { basename, delimiter, dirname, extname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nativePath } from '../base/paths.ts';
import { containerHost } from '../processes/container/host.ts';

const isBuilt = extname(fileURLToPath(import.meta.url)) === '.js';

/** The folder that holds `package.json`. */
export const packageRoot = fileURLToPath(new URL(isBuilt ? '../../..' : '../..', import.meta.url));

/** Whether the sources are there. A package has only the Markdown files of `src`. */
export const isCheckout = existsSync(join(packageRoot, 'src/cli/main.ts'));

export const isOwnCode = (path: string): boolean =>
  ['src', 'dist', 'bin'].some((name) => nativePath(path).startsWith(join(packageRoot, name) + sep));

/** Stock scenarios: a package has them built only. */
export const stockFolder = join(packageRoot, isCheckout ? 'scenarios' : 'dist/scenarios');

/** Of the files of stock scenarios. */
export const stockExtension = isCheckout ? '.ts' : '.js';

/** What is imported of a stock scenario: of its own kind, the sources or what was built. */
export function stockModule(file: string): string {
  if (!isBuilt || !isCheckout) return file;
  return join(packageRoot, 'dist/scenarios', `${basename(file, stockExtension)}.js`);
}

/** The file that starts this command on any runtime. */
export const entryFile = join(packageRoot, 'bin/ordeal.js');

export type Runtime = 'node' | 'deno' | 'bun';

export const runtime: Runtime =
  'Bun' in globalThis ? 'bun' : 'Deno' in globalThis ? 'deno' : 'node';

/** What Node imports before a module that is not ours; null where none is needed. */
export const userModules =
  runtime === 'node' && isBuilt ? join(packageRoot, 'bin/user-modules.js') : null;

const isInstalledFor = (folder: string): boolean =>
  existsSync(join(folder, 'node_modules/ordeal')) ||
  (dirname(folder) !== folder && isInstalledFor(dirname(folder)));

/** The project has no Ordeal of its own, so `npx` would ask a registry for one. */
export const isElsewhere = runtime === 'node' && !isCheckout && !isInstalledFor(process.cwd());

function wordsFromElsewhere(): string[] {
  const found = (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'ordeal'))
    .find(existsSync);
  return found && realpathSync(found) === entryFile ? ['ordeal'] : ['node', entryFile];
}

/** The words that a user of this runtime types to start the command. */
export const commandWords: Readonly<Record<Runtime, readonly string[]>> = {
  node: containerHost?.command ?? (isElsewhere ? wordsFromElsewhere() : ['npx', 'ordeal']),
  deno: isCheckout ? ['deno', 'task', 'ordeal'] : ['deno', 'x', 'ordeal'],
  bun: ['bun', 'run', 'ordeal'],
};

/** What the parent sets so that the command serves it instead of reading flags. */
export const workerFlag = '--ordeal-worker';
