import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { InvalidInputError } from '../../src/harness/scenario/input-error.ts';
import { scenario } from '../../src/index.ts';
import { checkImports } from '../../src/node-runtime/loader/check-imports.ts';
import { checkTrial } from '../../src/sweep/systems.ts';
import { writePackage } from './stage.ts';

const others = {
  'package.json': '{}',
  'node_modules/esm/package.json': '{ "type": "module", "exports": "./index.js" }',
  'node_modules/esm/index.js': 'export * from "./more.js"; export const a = 1;',
  'node_modules/esm/more.js': 'export const b = 2;',
  'node_modules/cjs/index.js': 'require("optional"); exports["c" + 1] = 1;',
  'node_modules/addon/index.node': '',
  'deep.ts': 'type A = 1;\n\nimport "gone/sub";',
  'broken.ts': 'type A = 1;\nconst x: = 1;',
  'broken.cjs': '\n\nconst = 1;',
  'broken.json': '{',
  'types.mts': 'export interface Order {}',
  'fine.js': '',
};
const entryOf = (name: string, source: string): string =>
  join(writePackage({ ...others, [name]: source }), name);

describe('the check of imports', () => {
  it.each([
    ['a.ts', 'import "./deep";', /^deep.ts:3: cannot import 'gone\/sub': .*`npm install gone`/],
    [
      'a.cjs',
      '\nconst { x } = require("./no");',
      /^a.cjs:2: cannot import '.\/no': .*no such file/,
    ],
    ['a.mjs', 'export * from "./fine";', /^a.mjs:1: .*name the file with its extension/],
    ['a.mjs', 'import "esm/more.js";', /the package esm does not export it/],
    ['a.mjs', 'import "node:nothing";', /no such module/],
    ['a.mjs', 'import { readFiles } from "node:fs";', /no export named 'readFiles' in Node 26/],
    ['a.ts', 'import "./broken";', /^broken.ts:2: syntax error: Type expected. .*const x: = 1;/],
    ['a.mjs', 'import "./broken.cjs";', /^broken.cjs:3: syntax error/],
    ['a.cjs', 'require("./broken.json");', /broken.json is not valid JSON/],
    ['a.mjs', 'import { a, b, c } from "esm";', /no export named 'c'/],
    ['a.mts', 'import { c } from "esm"; c();', /no export named 'c'/],
  ])('rejects %s: %s', (name, source, message) => {
    expect(() => checkImports(entryOf(name, source))).toThrow(message);
  });

  it.each([
    ['a.cjs', 'try { require("gone") } catch {}\n() => require("gone");\nif (0) require("gone");'],
    ['a.cjs', 'require("addon");'],
    ['a.mjs', 'import util, { isDate, debounce } from "util"; import { F_OK } from "fs";'],
    [
      'a.mts',
      'import { Server, ServerOptions } from "node:http"; new Server({} as ServerOptions);',
    ],
    ['a.cjs', '0 && require("gone");\nif (1) return;\nrequire("gone");'],
    ['a.mjs', 'import { c1 } from "cjs"; import "./a.mjs"; if (0) await import("gone");'],
    ['a.mts', 'import { T } from "types-only"; export { Order } from "./types.mjs"; let t: T;'],
    ['a.ts', 'import { report } from "given"; report(); throw new Error("never run");'],
  ])('accepts %s: %s', (name, source) => {
    expect(() => checkImports(entryOf(name, source), { provided: ['given'] })).not.toThrow();
  });

  it('rejects a scenario before it runs', () => {
    const entry = entryOf('a.mjs', 'import "ordeal/process";\nimport "gone";');
    const broken = scenario({
      name: 'a',
      description: 'It cannot load.',
      machines: { app: { entry } },
    });
    expect(() => checkTrial(broken, '1')).toThrow(InvalidInputError);
    expect(() => checkTrial(broken, '1')).toThrow('machines.app.entry: a.mjs:2: cannot import');
  });
});
