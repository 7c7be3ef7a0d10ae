import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { buildSources } from './bin/build-sources.js';

/** What is nothing but simulation leaves nothing behind for the file after it. */
const simulated = [
  'base',
  'kafka',
  'report',
  'sim',
  'harness',
  'kafka-suite',
  'confluent',
  'dependencies',
  'services/explore',
];
const filesOf = (folders: string): string => `test/${folders}/**/*.test.ts`;

const testFiles = (...names: string[]): string[] => names.map((name) => `test/${name}.test.ts`);

/** `npm run test:long`: tests that start processes or run many trials. */
const long = testFiles(
  'cli/{audit,codecs,control,coverage,exit-codes,groups,readiness,report,run,serve,services}',
  'cli/{bare-run,credentials,memory,read-files,serve-settings,transactions,usage}',
  'cli/{bugs/shadow,bugs/shrunk,queue/*,sweep/false-pass,sweep/replays}',
  'processes/{trials,commands,isolation,turns}',
  'init/trials/**/*',
  'services/{flow,flow-ends/*,hops,no-cluster/scenario,reach,runs,stories}',
  'releases/surface',
  'browser/{custom-system,play,trace-viewer}',
  'live/{cluster,security,serve-stored,service,streams}',
  'node-runtime/{debugger,clients/clients,clients/judged}',
  '{docs/samples,nest-billing,releases/stored-results,tools/corpus,tools/fuzz,vitest/vitest}',
);

/** Also `npm run test:long`: files of the `simulated` folders that run many trials. */
const trials = testFiles(
  'kafka-suite/services/{content,http-load,kafkajs,less-work,mix,progress,security,skips,works,writes}',
  'kafka-suite/{activities,faults}/kinds',
  'kafka-suite/{checks/transactions,services/results}/trials',
  'kafka-suite/{checks/quorum-changes,coverage/reach,run/wrong-rules,scenario/any-scenario}',
  'dependencies/{lock-step/*,postgres/postgres,postgres/prisma/client,schema-registry/trial}',
  '{kafka/streams/driver/trials,services/explore/points}',
);

/** `npm run test:slowest`: files that take minutes. CI runs them too. */
const slowest = testFiles(
  'node-runtime/spinning',
  'services/no-cluster/commands',
  '{third-party,kafkats-group-by,stream-bugs}',
  'cli/{explore,kills,replay,search,shrink,signals,sweep/left-running}',
  '{deno-and-bun,stand-in-examples}',
  '{docs/commands,golden/digests,node-runtime/clients/bugs,order-service,regressions/regressions}',
);

/** Starts the slowest files first, so that no run ends with one of them on one core. */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ project }: TestSpecification): number => (project.name === 'slowest' ? 0 : 1);
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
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
    const place = relative(import.meta.dirname, path);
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
    setupFiles: ['test/seed-properties.ts'],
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
          name: 'simulated',
          include: [filesOf(`{${simulated.join()}}`)],
          exclude: trials,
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
          exclude: [filesOf(`{${simulated.join()}}`), ...long, ...slowest],
        },
      },
      { extends: true, test: { name: 'long', include: long } },
      { extends: true, test: { name: 'trials', include: trials, isolate: false } },
      { extends: true, test: { name: 'slowest', include: slowest } },
    ],
  },
});
