import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { bunSupported, bunUnsupported } from '../../../src/node-runtime/bun/members.ts';
import { denoSupported, denoUnsupported } from '../../../src/node-runtime/deno/members.ts';
import { checkImports } from '../../../src/node-runtime/loader/check-imports.ts';
import { detectRuntime } from '../../../src/node-runtime/runtimes/detect.ts';
import { namesIn } from '../../../src/node-runtime/runtimes/unsupported.ts';
import { linesOf, Stage, writePackage } from '../stage.ts';

const entryOf = (files: Record<string, string>): string =>
  join(writePackage({ 'main.mjs': '', ...files }), 'main.mjs');

describe('the detected runtime', () => {
  const mapsA = { 'deno.json': '{ "imports": { "a": "npm:b" } }', 'main.mjs': "import 'a';" };
  const withBun = { 'package.json': '{}', 'bun.lock': '' };
  const hono = "import { Hono } from 'hono';\nexport default app;";

  it.each<[string, string, Record<string, string>]>([
    ['node', 'no sign', {}],
    ['node', 'only a deno.json', { 'deno.json': '{}' }],
    ['node', 'only a bun.lock', { 'bun.lock': '' }],
    ['deno', 'an import that needs the import map', mapsA],
    ['node', 'a mapped import that Node finds too', { ...mapsA, 'node_modules/a/index.js': '' }],
    ['deno', 'import.meta.main', { 'deno.json': '{}', 'main.mjs': 'if (import.meta.main) run();' }],
    ['bun', 'an exported handler', { ...withBun, 'main.mjs': 'export default { fetch() {} };' }],
    ['bun', 'an exported Hono app', { ...withBun, 'main.mjs': hono }],
    ['node', 'a Hono app that it serves', { ...withBun, 'main.mjs': `${hono} serve(app);` }],
    ['bun', 'Elysia', { ...withBun, 'main.mjs': "import 'elysia';" }],
    ['node', 'an import in a comment', { 'main.mjs': "// import x from 'npm:x';" }],
    ['node', 'an import in a string', { 'main.mjs': "`\nimport x from 'npm:x';`;" }],
    ['node', 'an optional import', { 'main.mjs': "import('./a.mjs');", 'a.mjs': "import 'bun';" }],
    ['node', 'a package.json', { 'bun.lock': '', 'package.json': '{}' }],
    ['node', 'two markers', { 'deno.json': '{}', 'bunfig.toml': '' }],
    ['node', 'an npm lock file', { 'deno.json': '{}', 'package-lock.json': '{}' }],
    ['deno', 'an npm: import', { 'main.mjs': "import x from 'npm:x';" }],
    ['bun', 'an import of bun', { 'main.mjs': "import {\n  env\n} from 'bun';" }],
    [
      'deno',
      'use in an imported file',
      { 'main.mjs': "import './a.mjs';", 'a.mjs': 'Deno.exit();' },
    ],
    ['bun', 'use against a marker', { 'main.mjs': 'Bun.sleep(1);', 'deno.json': '{}' }],
    ['node', 'guarded use', { 'main.mjs': "if (typeof Deno !== 'undefined') Deno.exit();" }],
    ['node', 'a mention', { 'main.mjs': "console.log('Bun.serve'); // Deno.serve" }],
  ])('is %s with %s', (runtime, _why, files) => {
    expect(detectRuntime(entryOf(files))).toBe(runtime);
  });
});

describe('a Node service', () => {
  it('sees neither Deno nor Bun', async () => {
    const source = `console.log(typeof Deno, typeof Bun, 'Deno' in globalThis, process.versions.bun)`;
    expect(await linesOf(source)).toEqual(['undefined undefined false undefined']);
  });

  it('keeps its module format and its tsconfig.json below a deno.json', async () => {
    const files = {
      'deno.json': '{ "compilerOptions": {} }',
      'app/tsconfig.json': '{ "compilerOptions": { "useDefineForClassFields": false } }',
    };
    const source = 'export class A { a?: 1 } console.log(typeof Deno, typeof module, new A());';
    expect(await linesOf(source, { name: 'app/main.ts', files })).toEqual([
      'undefined object A {}',
    ]);
  });

  it('is told which runtime to set when it uses one', async () => {
    const lines = await linesOf('Deno.serve(() => {});', { runtime: 'node' });
    expect(lines.at(-1)).toMatch(/^Deno exists only with runtime: 'deno'/);
    const entry = entryOf({ 'main.mjs': "import 'npm:x';" });
    expect(() => checkImports(entry, { runtime: 'node' })).toThrow("set runtime: 'deno'");
  });
});

describe.each([
  ['deno', 'Deno', denoSupported, denoUnsupported],
  ['bun', 'Bun', bunSupported, bunUnsupported],
] as const)('%s', (runtime, global, supported, unsupported) => {
  it('has the documented members, and rejects the unsupported ones by name', async () => {
    const rejected = namesIn(unsupported);
    const [keys, ...errors] = await linesOf(
      `console.log(Object.keys(${global}).sort().join());
      for (const name of ${JSON.stringify(rejected)}) {
        try { ${global}[name](); } catch (error) { console.log(error.code, error.call); }
      }`,
      { runtime },
    );
    expect(keys).toBe([...namesIn(supported), ...rejected].sort().join());
    expect(errors).toEqual(rejected.map((name) => `ERR_ORDEAL_REFUSED ${global}.${name}`));
  });

  it('imports TypeScript with a top-level await when package.json has no type', async () => {
    const files = {
      'package.json': '{}',
      [runtime === 'deno' ? 'deno.json' : 'bun.lock']: '{}',
      'a.ts': "export { env } from './b.ts';",
      'b.ts': `export const env = await ${global}.env;`,
    };
    const source = "import { env } from './a.ts'; console.log(typeof env);";
    expect(await linesOf(source, { name: 'main.ts', files })).toEqual(['object']);
  });

  it('rejects the import of an asset by name', () => {
    const entry = entryOf({ 'main.mjs': "import './a.toml';", 'a.toml': 'a = 1' });
    expect(() => checkImports(entry, { runtime })).toThrow(/main.mjs:1: .* a .toml file .*node:fs/);
  });

  it('serves the default export of its entry, and aborts a request whose client is gone', async () => {
    const stage = new Stage();
    const app = `export default {
      port: 8000,
      fetch(request) {
        if (request.url.endsWith('/hello')) return new Response('hello');
        return new Promise(() => request.signal.addEventListener('abort', () => console.log('aborted')));
      },
    };`;
    stage.start('app', app, { name: 'main.mjs', runtime });
    const client = `await new Promise((resolve) => setTimeout(resolve, 100));
      console.log(await (await fetch('http://app:8000/hello')).text());
      await fetch('http://app:8000/hang', { signal: AbortSignal.timeout(1000) }).catch(() => {});`;
    stage.start('client', client, { name: 'main.mjs' });
    await stage.run(5);
    expect(stage.lines.client).toEqual(['hello']);
    expect(stage.lines.app).toContain('aborted');
  });
});

describe('an import of a Deno service', () => {
  const installed = (folder: string, version: string) => ({
    [`${folder}/package.json`]: JSON.stringify({ version }),
    [`${folder}/index.js`]: `module.exports = '${version}';`,
  });

  it('gets the installed version that its specifier names', async () => {
    const files = {
      'deno.json': '{ "importMap": "./maps/imports.json" }',
      'maps/imports.json': '{ "imports": { "old": "npm:a@~1.4.0" } }',
      ...installed('node_modules/a', '2.1.0'),
      ...installed('node_modules/.deno/a@1.4.2/node_modules/a', '1.4.2'),
      ...installed('node_modules/@jsr/std__b', '0.3.0'),
    };
    const source = `import a from 'npm:a@^2.0.0'; import old from 'old'; import b from 'jsr:@std/b@0.3';
      console.log(a, old, b);`;
    expect(await linesOf(source, { name: 'main.mjs', files })).toEqual(['2.1.0 1.4.2 0.3.0']);
  });

  it.each([
    ['npm:a@^2.2.0', 'node_modules has only 2.1.0. Set "nodeModulesDir": "auto"'],
    ['npm:b', 'node_modules does not have it. Set "nodeModulesDir": "auto"'],
    ['jsr:@std/async@1/delay', 'node_modules does not have it. Run `npx jsr add @std/async`'],
    ['https://example.com/mod.ts', 'a trial downloads nothing'],
  ])('of %s fails before any trial, with a remedy', (specifier, remedy) => {
    const files = { 'deno.json': '{}', ...installed('node_modules/a', '2.1.0') };
    const entry = entryOf({ ...files, 'main.mjs': `\nimport '${specifier}';` });
    expect(() => checkImports(entry)).toThrow(
      `main.mjs:2: cannot import '${specifier}': ${remedy}`,
    );
  });
});
