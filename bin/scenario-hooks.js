// Lets a scenario file lie in any folder, as Deno and Bun do: every .ts file is an ES module, and
// every .js file that reads like one, whatever the package.json near it says; `ordeal` is the
// package whose command runs, also for who names its sources by their path.
import fs from 'node:fs';

// Taken before the determinism guard replaces it: a trial may import a module.
const { readFileSync } = fs;

let entries;
let sources;

export function initialize(ordeal) {
  entries = new Map(ordeal.entries);
  sources = `${ordeal.root}src/`;
}

/** The hook for `module.register`, which runs it in a thread of its own. */
export async function resolve(specifier, context, nextResolve) {
  return entryOf(specifier) ?? adjusted(await nextResolve(specifier, context));
}

/** The hook for `module.registerHooks`. That also passes it `require` calls, which stay as they are. */
export function resolveInThread(specifier, context, nextResolve) {
  if (context.conditions.includes('require')) return nextResolve(specifier, context);
  return entryOf(specifier) ?? adjusted(nextResolve(specifier, context));
}

function entryOf(specifier) {
  const url = entries.get(specifier);
  return url === undefined ? null : { url, format: 'module', shortCircuit: true };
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
