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
])('a native addon loaded by %s points to cluster()', async (name, source) => {
  expect(await errorOf(name, source)).toContain("against cluster() from 'ordeal/cluster'");
});

it('another error of a package keeps its message', async () => {
  expect(await errorOf('a.js', "throw new Error('No licence')")).toBe('No licence');
});
