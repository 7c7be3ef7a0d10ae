import { readFileSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { buildSources } from './bin/build-sources.js';

const [long, isolated] = ['test/**/*.long.test.ts', 'test/**/*.isolated.test.ts'];
/** Long tests of these layers patch no globals. The others run commands, which do. */
const simulated = [
  'test/{confluent,dependencies,golden,harness,kafka,kafka-*,regressions,services,sim,trial}/**/*.long.test.ts',
  'test/{kafkats-group-by,order-service,stand-in-examples,stream-bugs,third-party}.long.test.ts',
  'test/node-runtime/clients/{bugs,checked}.long.test.ts',
  'test/tools/{corpus,pairs}.long.test.ts',
];
/** Fewer garbage collections in processes that run many trials. */
const execArgv =
  'Bun' in globalThis || 'Deno' in globalThis
    ? []
    : ['--min-semi-space-size=32', '--max-semi-space-size=64', '--initial-old-space-size=512'];
const setupFiles = ['test/quick-limits.ts'];

/** Starts the files that begin with `// @slowest` first, so that none ends a run on one core. */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const first = sorted.filter((one) =>
      readFileSync(one.moduleId, 'utf8').startsWith('// @slowest'),
    );
    return [...first, ...sorted.filter((one) => !first.includes(one))];
  }
}

/**
 * On Node and Deno, tests load the sources natively from `dist/`, which is a fifth less work than
 * loading them through Vite. Watch mode needs Vite, which knows which tests an edit affects.
 */
const loadsBuilt = !('Bun' in globalThis) && process.argv.includes('run');
if (loadsBuilt) await buildSources();
const built: Plugin = {
  name: 'built-sources',
  enforce: 'pre',
  resolveId(specifier, importer = '') {
    const named = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier;
    const path = named.startsWith('.') ? resolve(importer, '..', named) : named;
    const place = relative(import.meta.dirname, path).replaceAll(sep, '/');
    // Pages are made for browsers.
    const isBuilt = /^(src\/(?!report\/browser\/)|scenarios\/).*\.ts$/.test(place);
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
    // The broker itself is under test, so a suspicion is a failure.
    env: { ORDEAL_STRICT: '1' },
    setupFiles: ['test/own-modules.js', 'test/seed-properties.ts', 'test/restore.ts'],
    server: { deps: { external: [/\/dist\/(src|scenarios)\//] } },
    // One more than CI has cores: clusters on real sockets wait for their time-outs a third of the time.
    maxWorkers: 3,
    sequence: { sequencer: SlowestFirst },
    // Ends what hangs; no test is decided by its time.
    testTimeout: 600_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 120_000 } },
    projects: [
      {
        extends: true,
        test: {
          name: 'quick',
          include: ['test/**/*.test.ts'],
          exclude: [long, isolated],
          setupFiles,
          // The files share what was loaded and compiled, which is four tenths of the work.
          isolate: false,
        },
      },
      { extends: true, test: { name: 'isolated', include: [isolated], setupFiles } },
      { extends: true, test: { name: 'long', include: [long], exclude: simulated } },
      {
        extends: true,
        test: { name: 'long-shared', include: simulated, isolate: false, execArgv },
      },
    ],
  },
});
