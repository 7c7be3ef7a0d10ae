import { expect, it } from 'vitest';
import { linesOf } from './stage.ts';

const errorOf = async (name: string, source: string): Promise<string | undefined> => {
  const files = {
    'node_modules/a/package.json': '{ "name": "a" }',
    [`node_modules/a/${name}`]: source,
  };
  return (
    await linesOf(`import('a/${name}').catch((error) => console.log(error.message))`, { files })
  )[0];
};

it.each([
  ['bindings.js', "require('bindings')('a')"],
  ['prebuilt.js', "require('node-gyp-build')(__dirname)"],
  ['dlopen.js', "process.dlopen(module, 'a.so')"],
  ['not-built.js', "require('./build/a.node')"],
  ['hidden.js', "try { require('./a.node') } catch {} throw new Error('Install it again')"],
  ['hidden.mjs', "try { require('./a.node') } catch {} throw new Error('Install it again')"],
])('a native addon loaded by %s points to a real process', async (name, source) => {
  expect(await errorOf(name, source)).toContain('run the service as a real process');
});

it('another error of a package keeps its message', async () => {
  expect(await errorOf('a.js', "throw new Error('No licence')")).toBe('No licence');
});

const packageOf = (source: string, main = 'index.js'): Record<string, string> => ({
  'node_modules/a/package.json': JSON.stringify({ name: 'a', main }),
  [`node_modules/a/${main}`]: source,
});

it.each([
  ['a.js', "exports.run = require('bindings')('a').run"],
  ['a.js', "exports.run = require('node-gyp-build')(__dirname).run"],
  ['a.js', "exports.run = require(require('node-pre-gyp').find(__filename)).run"],
  ['a.js', "exports.run = require('./build/Release/a').run"],
  [
    'a.js',
    "try { exports.run = require('./a.node').run } catch { throw new Error('Failed to load native binding') }",
  ],
  ['a.js', "try { exports.run = require('./a.node').run } catch { throw new Error('Install it') }"],
  ['a.mjs', "throw new Error('Install a.node'); export const run = 1;"],
])('an addon loads and refuses a call: %s %s', async (main, source) => {
  const program =
    "import { run } from 'a';\ntry { run() } catch (error) { console.log(error.code) }";
  const lines = await linesOf(program, { name: 'main.mjs', files: packageOf(source, main) });
  expect(lines).toEqual(['ERR_ORDEAL_REFUSED']);
});

it.each(['main.cjs', 'main.cts'])('%s takes its fallback for an optional addon', async (name) => {
  const source = `const load = () => require('a');

    try {
      load();
    } catch (error) { console.log(error.code); }
    console.log(typeof load().run);`;
  const files = packageOf("module.exports = require('bindings')('a')");
  expect(await linesOf(source, { name, files })).toEqual(['MODULE_NOT_FOUND', 'function']);
});

it('bcrypt computes real hashes, in the same virtual time when they are cached', async () => {
  const files = {
    'node_modules/bcrypt/package.json': '{ "name": "bcrypt" }',
    'node_modules/bcrypt/index.js': "module.exports = require('node-gyp-build')(__dirname)",
  };
  const source = `const addon = require('bcrypt');
    const known = '$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW';
    addon.encrypt('a', addon.gen_salt_sync('b', 10, Buffer.alloc(16)), (_, hash) => console.log(
      addon.compare_sync('U*U', known), addon.compare_sync('U', known), addon.get_rounds(hash), performance.now()));`;
  for (let run = 0; run < 2; run++)
    expect(await linesOf(source, { files })).toEqual(['true false 10 0']);
});
