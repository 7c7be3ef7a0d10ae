import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vitest/config';
import { buildSources } from './bin/build-sources.js';

/** What is nothing but simulation leaves nothing behind for the file after it. */
const simulated = ['base', 'kafka', 'regressions', 'report', 'sim', 'trial'];
const filesOf = (folders: string): string => `test/${folders}/**/*.test.ts`;

/** The slowest files, two fifths of the time. They run only with `LONG_TESTS=1`, or by name. */
const long = [
  'regressions/regressions',
  'docs/commands',
  'foreign/clients/bugs',
  'order-service',
  ...['search', 'signals', 'sweep/left-running', 'replay', 'shrink', 'kills'].map(
    (n) => `cli/${n}`,
  ),
].map((name) => `test/${name}.test.ts`);
const isNamed = (file: string): boolean =>
  process.argv.some((word) => word.startsWith('test/') && file.startsWith(word));
const skipped = process.env.LONG_TESTS === '1' ? [] : long.filter((file) => !isNamed(file));

/**
 * On Node tests load the sources as the command does, from `dist/`: natively, which is a fifth less work
 * than through vite. Who watches needs vite, which knows what an edit concerns.
 */
const loadsBuilt = !('Bun' in globalThis || 'Deno' in globalThis) && process.argv.includes('run');
if (loadsBuilt) await buildSources();
const built: Plugin = {
  name: 'built-sources',
  enforce: 'pre',
  resolveId(specifier, importer = '') {
    const named = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier;
    const path = named.startsWith('.') ? resolve(importer, '..', named) : named;
    const place = relative(import.meta.dirname, path);
    // Pages are made for browsers.
    const isBuilt = /^(src\/(?!page\/)|scenarios\/).*\.ts$/.test(place);
    return isBuilt ? resolve(import.meta.dirname, 'dist', place.replace(/ts$/, 'js')) : null;
  },
};

export default defineConfig({
  plugins: loadsBuilt ? [built] : [],
  // Examples and templates import the package by its name.
  resolve: {
    alias: [
      { find: /^ordeal$/, replacement: `${import.meta.dirname}/src/index.ts` },
      { find: /^ordeal\/(.+)$/, replacement: `${import.meta.dirname}/src/$1.ts` },
    ],
  },
  test: {
    pool: 'forks',
    server: { deps: { external: [/\/dist\/(src|scenarios)\//] } },
    // One more than CI has cores: clusters on real sockets wait for their time-outs a third of the time.
    maxWorkers: 3,
    // Ends what hangs; no test is decided by its time.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 120_000 } },
    projects: [
      {
        extends: true,
        test: {
          name: 'simulated',
          include: [filesOf(`{${simulated.join()}}`)],
          exclude: skipped,
          // One process for many files: they share what was loaded and compiled, four tenths of
          // the work.
          isolate: false,
        },
      },
      {
        extends: true,
        test: {
          name: 'apart',
          include: ['test/**/*.test.ts'],
          exclude: [filesOf(`{${simulated.join()}}`), ...skipped],
        },
      },
    ],
  },
});
