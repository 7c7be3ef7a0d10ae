/** What a service in an unprepared checkout needs of the runtime. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { checkImports } from '../../src/node-runtime/loader/check-imports.ts';
import { nodeProgram } from '../../src/node-runtime/node-program.ts';
import { readEnvFiles } from '../../src/node-runtime/process/env-files.ts';
import { linesOf, Stage, writePackage } from './stage.ts';

it('replaces packages, and reports those that are used', async () => {
  const root = writePackage({
    'main.mjs': "import a from 'a/part.js'; import c from 'c'; console.log(a, c)",
    'node_modules/b/index.js': '',
    'node_modules/b/part.js': "module.exports = 'b'",
    'node_modules/c/index.js': "module.exports = 'c'",
    'wrap.cjs': "module.exports = require('c') + '!'",
  });
  const entry = join(root, 'main.mjs');
  const modules = { a: 'b', c: join(root, 'wrap.cjs'), unused: 'b' };
  const onStandIn = vi.fn();
  expect(() => checkImports(entry)).toThrow('not installed');
  checkImports(entry, { modules });
  expect(await linesOf('', { entry, modules, onStandIn })).toEqual(['b c!']);
  expect(onStandIn.mock.calls.map(([name]) => name)).toEqual(['a', 'c']);
  for (const [name, target] of [
    ['a', 'missing'],
    ['a', './missing.js'],
    ['fs', 'b'],
  ] as const) {
    expect(() => checkImports(entry, { modules: { [name]: target } })).toThrow(
      `modules['${name}']`,
    );
    expect(() => nodeProgram({ entry, modules: { [name]: target } })).toThrow(`modules['${name}']`);
  }
});

it('takes variables from defaultEnv, then envFiles, then env', async () => {
  const root = writePackage({ one: 'B=1\r\nC=1\r\n', two: 'export C="2" # two\nD=2' });
  const envFiles = [join(root, 'one'), join(root, 'two')];
  const source = 'const { A, B, C, D } = process.env; console.log(A + B + C + D)';
  expect(
    await linesOf(source, { defaultEnv: { A: '0', B: '0' }, envFiles, env: { D: '3' } }),
  ).toEqual(['0123']);
  await expect(linesOf('', { envFiles: [join(root, 'none')] })).rejects.toThrow(/envFiles: .*none/);
});

it('reads env files as editors save them, or names the encoding', () => {
  const text = '# é\nA="1\n2"\nB: 3\n';
  const read = (content) => readEnvFiles([join(writePackage({ env: content }), 'env')]);
  for (const content of [
    text.replaceAll('\n', '\r\n'),
    text.replaceAll('\n', '\r'),
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    Buffer.from(text, 'latin1'),
  ])
    expect(read(content)).toEqual({ A: '1\n2', B: '3' });
  expect(() => read(Buffer.from('A=é', 'latin1'))).toThrow(/A in .* is not valid UTF-8/);
});

it("expands references in Bun's env files after all are read", async () => {
  const root = writePackage({
    'package.json': '{}',
    'main.mjs': 'console.log(process.env.A)',
    '.env': '\ufeffA=$B$C\nB=1\nC=old\n',
    '.env.local': 'C=2\n',
  });
  const stage = new Stage();
  stage.startEntry('app', { entry: join(root, 'main.mjs'), runtime: 'bun' });
  await stage.run(1);
  expect(stage.lines.app).toEqual(['12']);
});

it('sleeps in Atomics.wait, and reports refusals that the service catches', async () => {
  const onRefusal = vi.fn();
  const source = `const cell = new Int32Array(new SharedArrayBuffer(4));
    try { require('child_process').execSync('true') } catch {}
    try { Atomics.wait(cell, 0, 0) } catch {}
    console.log(Atomics.wait(cell, 0, 1, 5), Atomics.wait(cell, 0, 0, 20), performance.now());`;
  expect(await linesOf(source, { onRefusal })).toEqual(['not-equal timed-out 20']);
  expect(onRefusal.mock.calls.flat()).toMatchObject([
    { call: 'node:child_process.execSync', site: { line: 2 } },
    { call: 'Atomics.wait without a timeout', site: { line: 3 } },
  ]);
});

function workspace(manifest: object, source: string, compilerOptions = {}): string {
  const root = writePackage({
    'main.mjs': "import { n } from 'events-lib'; console.log(n)",
    'node_modules/.keep': '',
    'lib/package.json': JSON.stringify({ name: 'events-lib', ...manifest }),
    'lib/tsconfig.json': JSON.stringify({ compilerOptions }),
    [`lib/${source}`]: 'export const n: number = 7;',
  });
  symlinkSync('../lib', join(root, 'node_modules/events-lib'));
  return join(root, 'main.mjs');
}

it.each([
  [{ main: 'dist/index.js' }, 'src/index.ts', {}],
  [{ exports: './dist/esm/a.mjs' }, 'src/a.ts', {}],
  [{ main: 'made/a.js' }, 'code/a.ts', { outDir: 'made', rootDir: 'code' }],
])('runs the unbuilt workspace package %j from %s', async (manifest, source, options) => {
  expect(await linesOf('', { entry: workspace(manifest, source, options) })).toEqual(['7']);
});

it('runs the source of a file that is required from the build folder', async () => {
  const root = writePackage({
    'package.json': '{}',
    'main.cjs': "console.log(require(__dirname + '/dist/config/env').n)",
    'src/config/env.ts': 'export const n: number = 7;',
  });
  expect(await linesOf('', { entry: join(root, 'main.cjs') })).toEqual(['7']);
});

it('compiles the JavaScript of a Babel project to CommonJS', async () => {
  const root = writePackage({
    'package.json': '{ "devDependencies": { "@babel/node": "7" } }',
    'main.js': "import n from './utils'\nconsole.log(n, typeof require, typeof __dirname)",
    'utils/index.js': 'export default 7;',
  });
  expect(await linesOf('', { entry: join(root, 'main.js') })).toEqual(['7 function string']);
});

it('lets packages prepare a cluster, and find the types of util as lodash does', async () => {
  const source = `require('cluster').setupMaster({ exec: 'a.js' });
    console.log(process.binding('util').isTypedArray(new Uint8Array()))`;
  expect(await linesOf(source)).toEqual(['true']);
});

it('asks for a build where it finds no source', () => {
  expect(() => checkImports(workspace({ main: 'dist/bundle.js' }, 'src/a.ts'))).toThrow(
    'Build the package',
  );
});

it.each(['@prisma/client', './db/client'])('names the command that generates %s', (specifier) => {
  const root = writePackage({
    'main.cjs': `require('${specifier}')`,
    'prisma/schema.prisma': 'generator client {\n  output = "../db"\n}',
    'node_modules/@prisma/client/index.js': "require('.prisma/client/default')",
  });
  expect(() => checkImports(join(root, 'main.cjs'))).toThrow('npx prisma generate');
});

it("does not take Prisma's placeholder for a generated client", () => {
  const root = writePackage({
    'main.cjs': "require('@prisma/client')",
    'node_modules/@prisma/client/index.js': "require('.prisma/client/default')",
    'node_modules/.prisma/client/index.js': "throw '@prisma/client did not initialize yet.'",
  });
  expect(() => checkImports(join(root, 'main.cjs'))).toThrow('npx prisma generate');
});

it("reads the repository's files, and none above it", async () => {
  const files = {
    outside: '',
    'repo/package.json': '{ "workspaces": ["apps/*"] }',
    'repo/proto/a': 'A',
    'repo/apps/api/package.json': '{}',
  };
  const source = `const fs = require('fs');
    fs.writeFileSync('../../proto/b', 'B');
    console.log(fs.readFileSync('../../proto/a', 'utf8'), fs.readdirSync('../../proto').join(), fs.existsSync('../../../outside'));`;
  expect(await linesOf(source, { files, name: 'repo/apps/api/main.cjs' })).toEqual(['A a,b false']);
});

it('has the functions that packages for newer Node versions assume', async () => {
  const source = `require('worker_threads').markAsUncloneable({});
    const { promise, resolve } = Promise.withResolvers();
    Promise.try(resolve, JSON.stringify(Object.groupBy([1, 2, 3], (n) => n % 2)));
    promise.then(console.log);`;
  expect(await linesOf(source)).toEqual(['{"0":[2],"1":[1,3]}']);
});
