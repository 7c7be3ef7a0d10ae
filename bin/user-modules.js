// Imported on Node before a module that is not ours: tsx loads TypeScript from then on, and a hook lets
// a scenario file lie in any folder, as Deno and Bun do. Both slow each import, so our modules come first.
//
// Every .ts file is an ES module, and every .js file that reads like one, whatever the package.json near
// it says. `ordeal` is the package whose command runs, also for a file that imports its sources by path.
import fs from 'node:fs';
import { registerHooks } from 'node:module';
import { register as registerTsx } from 'tsx/esm/api';
import { keepOwnHooksFirst } from './own-modules.js';

// Taken before the determinism guard replaces it: a trial may import a module.
const { readFileSync } = fs;
const root = new URL('..', import.meta.url).href;
const manifest = JSON.parse(readFileSync(new URL('package.json', root), 'utf8'));
const entries = new Map(
  Object.entries(manifest.exports).map(([path, { default: built }]) => [
    path.replace('.', 'ordeal'),
    new URL(built, root).href,
  ]),
);
const sources = `${root}src/`;

registerTsx();
registerHooks({ resolve });
keepOwnHooksFirst();

function resolve(specifier, context, nextResolve) {
  if (context.conditions.includes('require')) return nextResolve(specifier, context);
  const url = entries.get(specifier);
  return url
    ? { url, format: 'module', shortCircuit: true }
    : adjusted(nextResolve(specifier, context));
}

function adjusted(resolved) {
  if (resolved.url.startsWith(sources) && resolved.url.endsWith('.ts'))
    return { url: builtFrom(resolved.url), format: 'module', shortCircuit: true };
  return isModule(new URL(resolved.url)) ? { ...resolved, format: 'module' } : resolved;
}

const builtFrom = (url) =>
  url.replace(sources, sources.replace(/src\/$/, 'dist/src/')).replace(/ts$/, 'js');

function isModule(url) {
  if (url.pathname.endsWith('.ts')) return true;
  if (url.protocol !== 'file:' || !url.pathname.endsWith('.js')) return false;
  if (url.pathname.includes('/node_modules/')) return false;
  try {
    return /^(import|export)\b/m.test(readFileSync(url, 'utf8'));
  } catch {
    return false;
  }
}
