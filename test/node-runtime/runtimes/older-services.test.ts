/** What long-lived services rely on. It must not depend on the runtime that runs Ordeal. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkImports } from '../../../src/node-runtime/loader/check-imports.ts';
import { linesOf, writePackage } from '../stage.ts';

it('has the functions that Node has removed since version 20', async () => {
  const source = `const { isError, isNullOrUndefined, isPrimitive } = require('util');
    console.log(isError(new TypeError()), isError({}), isNullOrUndefined(0), isPrimitive(null));
    console.log(require('buffer').SlowBuffer(2).length);`;
  expect(await linesOf(source)).toEqual(['true false false true', '2']);
});

it('is a worker of a cluster only with NODE_UNIQUE_ID', async () => {
  const source =
    "const { isPrimary, worker } = require('cluster'); console.log(isPrimary, worker?.id);";
  expect(await linesOf(source)).toEqual(['true undefined']);
  expect(await linesOf(source, { env: { NODE_UNIQUE_ID: '1' } })).toEqual(['false 1']);
});

it('accepts an import through _moduleAliases, and no other of that look', () => {
  const folder = writePackage({
    'package.json': '{ "_moduleAliases": { "@lib": "src/lib" } }',
    'src/lib/index.js': '',
    'src/lib/a.js': '',
    'good.js': "require('@lib'); require('@lib/a');",
    'bad.js': "require('@library');",
  });
  checkImports(join(folder, 'good.js'), {});
  expect(() => checkImports(join(folder, 'bad.js'), {})).toThrow("cannot import '@library'");
});

it.each([
  ['Node runs', { 'package.json': '{ "scripts": { "start": "node --watch main.ts" } }' }, 'object'],
  ['an unnamed tool runs', {}, 'function'],
  [
    'a loader of Node runs',
    { 'package.json': '{ "scripts": { "start": "node --import=tsx main.ts" } }' },
    'function',
  ],
  ['tsx runs', { 'package.json': '{ "scripts": { "start": "tsx main.ts" } }' }, 'function'],
  [
    'tsc builds',
    {
      'tsconfig.json':
        '{ "compilerOptions": { "erasableSyntaxOnly": true, "module": "commonjs" } }',
    },
    'function',
  ],
])('gives TypeScript that %s the default import of that tool', async (_tool, more, type) => {
  const files = {
    'package.json': '{}',
    'node_modules/lib/index.js': 'exports.__esModule = true; exports.default = () => {};',
    ...more,
  };
  const source = "import lib from 'lib';\nconsole.log(typeof lib);";
  expect(await linesOf(source, { name: 'main.ts', files })).toEqual([type]);
});

it('runs TypeScript whose import awaits at its top level, in a project that names no tool', async () => {
  const files = { 'package.json': '{}', 'db.ts': 'export const pool: number = await 7;' };
  const source = "import { pool } from './db.ts';\nconsole.log(pool);";
  expect(await linesOf(source, { name: 'main.ts', files })).toEqual(['7']);
});

it('accepts the import of a function that Node has removed', () => {
  const folder = writePackage({ 'main.mjs': "import { createCipher } from 'node:crypto';" });
  expect(() => checkImports(join(folder, 'main.mjs'), {})).not.toThrow();
});
