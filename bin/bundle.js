// Bundles the package's code. Entries keep their paths under `dist/` and share the chunks in
// `dist/src/chunks/`, so each module has one instance. An `import()` still loads on demand.
// There is no V8 start-up snapshot. Its builder has no WebAssembly, which the codecs need, and with
// the compile cache a worker loads its modules in about a tenth of the time until a first story.
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { isAbsolute, join, relative, sep } from 'node:path';
import MagicString from 'magic-string';
import { build } from 'rolldown';
import { parseSync } from 'rolldown/utils';

/** What `bin/` or a thread loads by path. */
const programs = [
  'src/processes/lock-step/thread',
  'src/cli/main',
  'src/sweep/workers/spare-workers',
  'src/sweep/results/pages/build',
];
/** Not public. Scripts that generate plans without running them import these by path. */
const internal = ['src/trial/system', 'src/sim/random'];
/** Our modules, the bundler's helpers, and zod: every process needs it, and it has a hundred files. */
const inlined = /^(\.|@oxc-project\/runtime\/|zod$)/;
const checkNode = '../../bin/check-node.cjs';
/** Node parses all imports before it runs one, so a syntax error would come before that check. */
const transform = { target: 'node20' };

export async function bundle(root) {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const exported = Object.values(exports).map((one) => one.default.slice('./dist/'.length, -3));
  // Services import `ordeal/process` in production, on a Node of their own choice.
  const checked = exported.filter((name) => name !== 'src/process');
  const scenarios = readdirSync(join(root, 'scenarios'))
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `scenarios/${name.slice(0, -3)}`);
  const entries = [...exported, ...programs, ...internal, ...scenarios].map((name) => [
    name,
    `./${name}.ts`,
  ]);
  await build({
    cwd: root,
    input: { ...Object.fromEntries(entries), 'cluster-process': './src/live/test-cluster/main.ts' },
    platform: 'node',
    external: (name) => !(inlined.test(name) || isAbsolute(name)),
    plugins: [moduleUrls(root)],
    transform,
    output: {
      dir: join(root, 'dist'),
      banner: ({ name, isEntry }) =>
        isEntry && checked.includes(name) ? `import '${checkNode}';` : '',
      chunkFileNames: 'src/chunks/[name]-[hash].js',
      // Simulated programs can read the names of classes.
      keepNames: true,
      comments: false,
      minify: false,
      // With a linked map, Deno reports the source's line under the chunk's name, which misleads
      // both readers and the guard.
      sourcemap: 'hidden',
      sourcemapExcludeSources: true,
    },
  });
  copyFileSync(join(root, 'node_modules/zod/LICENSE'), join(root, 'dist/src/chunks/zod.LICENSE'));
  // Jest's `require` cannot load an ES module.
  await build({
    input: join(root, 'src/test.ts'),
    platform: 'node',
    plugins: [moduleUrls(root)],
    transform,
    output: {
      file: join(root, 'dist/src/test.cjs'),
      format: 'cjs',
      intro: `require('${checkNode}');`,
    },
  });
  copyFileSync(join(root, 'dist/src/test.d.ts'), join(root, 'dist/src/test.d.cts'));
}

/** `import.meta.url` stays what it is in a checkout's `dist/`, so relative paths hold in both. */
function moduleUrls(root) {
  const name = 'import.meta.url';
  function handler(code, file) {
    const path = relative(root, file).replaceAll(sep, '/').replace(/ts$/, 'js');
    const edits = new MagicString(code);
    for (const { start } of parseSync(file, code).module.importMetas)
      if (code.startsWith(name, start))
        edits.appendLeft(start + name.length, `.replace(/(.*\\/dist\\/).*/, '$1${path}')`);
    return { code: edits.toString(), map: edits.generateMap({ hires: 'boundary' }) };
  }
  return { name: 'module-urls', transform: { filter: { code: name }, handler } };
}
