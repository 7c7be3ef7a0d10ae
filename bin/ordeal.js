#!/usr/bin/env node
// Starts the command on Node, Deno and Bun. A package has what was built; in a checkout Deno and Bun run
// the sources, and for Node these are built anew where they were edited.
import { existsSync, readFileSync } from 'node:fs';

await import('./check-node.cjs').catch((error) => {
  console.error(`ordeal: ${error.message}`);
  process.exit(70);
});

const isNode = !('Bun' in globalThis || 'Deno' in globalThis);
const isCheckout = existsSync(new URL('../src/cli/main.ts', import.meta.url));
if (isCheckout && import.meta.url.includes('/node_modules/')) {
  console.error('ordeal: this package was installed from git, but its build script did not run.');
  console.error('With Bun, run `bun pm trust ordeal`. Otherwise reinstall with scripts enabled.');
  process.exit(70);
}
const runsSources = isCheckout && !isNode;
const place = runsSources ? '../src' : '../dist/src';
const extension = runsSources ? 'ts' : 'js';
if (isCheckout && isNode) {
  await build();
  (await import('./own-modules.js')).loadOwnModulesDirectly();
}
// Deno and Bun cache by default.
if (isNode) (await import('node:module')).enableCompileCache();

// A scenario file in any folder may import `ordeal`, `ordeal/checkers` and so on: on Node hooks see to
// that (user-modules.js), on Bun a plugin, on Deno the import map of the checkout.
if ('Bun' in globalThis) {
  const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
  globalThis.Bun.plugin({
    name: 'ordeal',
    setup(build) {
      for (const [path, { default: built }] of Object.entries(manifest.exports)) {
        const name = built.slice(built.lastIndexOf('/') + 1).replace('.js', `.${extension}`);
        build.module(path.replace('.', 'ordeal'), () => ({
          exports: import.meta.require(`${place}/${name}`),
          loader: 'object',
        }));
      }
    },
  });
}
// Before the command's own modules, all of which Deno reads before it runs one.
const withWorker = ['run', 'try', 'replay', 'shrink', 'hunt', 'explore', 'explain', 'audit'];
if (withWorker.includes(process.argv[2]))
  (await import(`${place}/sweep/workers/spare-workers.${extension}`)).startSpares(1);
// In a checkout this is also the process of a test's cluster.
const main = process.argv[2] === '--ordeal-cluster' ? 'live/test-cluster/main' : 'cli/main';
await import(`${place}/${main}.${extension}`);

async function build() {
  const { buildSources } = await import('./build-sources.js');
  await buildSources().catch((error) => {
    if (error.syscall === undefined) throw error;
    console.error(`ordeal: cannot build the sources of this checkout: ${error.message}`);
    console.error('Run the command once as a user who can write there. Later runs only read.');
    process.exit(70);
  });
}
