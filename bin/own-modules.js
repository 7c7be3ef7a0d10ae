// Halves the time that Node takes to load the 1,800 modules of a checkout's `dist/`. Their imports
// name exact files, all of them ES modules, so Node need not search or read package.json for each.
import fs from 'node:fs';
import module from 'node:module';

// Taken before the determinism guard replaces it: a trial may import a module.
const { readFileSync } = fs;
const built = new URL('../dist/src/', import.meta.url).href;

const isOwn = (url) => url.startsWith(built) && url.endsWith('.js');

function resolve(specifier, context, nextResolve) {
  const { parentURL = '' } = context;
  const url = specifier.startsWith('.') && isOwn(parentURL) && new URL(specifier, parentURL).href;
  if (!url || !isOwn(url)) return nextResolve(specifier, context);
  return { url, format: 'module', shortCircuit: true };
}

function load(url, context, nextLoad) {
  if (!isOwn(url)) return nextLoad(url, context);
  return { source: readFileSync(new URL(url), 'utf8'), format: 'module', shortCircuit: true };
}

let hooks;

export function loadOwnModulesDirectly() {
  if (!('Bun' in globalThis || 'Deno' in globalThis))
    hooks ??= module.registerHooks({ resolve, load });
}

/** The latest hooks run first, so call it after registering others. */
export function keepOwnHooksFirst() {
  hooks?.deregister();
  hooks &&= module.registerHooks({ resolve, load });
}
