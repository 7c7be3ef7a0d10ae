import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { transpile } from '../../src/node-runtime/typescript/transpile.ts';
import { linesOf, writePackage } from './stage.ts';

type Files = Record<string, string>;
const run = (source: string, files: Files = {}, name = 'main.ts') =>
  linesOf(source, { name, files });
const tsconfig = (compilerOptions: object): Files => ({
  'tsconfig.json': JSON.stringify({ compilerOptions }),
});

describe.each(['commonjs', 'module'])('TypeScript in a package of type %s', (type) => {
  const manifest = { 'package.json': JSON.stringify({ type }) };

  it('runs enums, namespaces and parameter properties, and drops type imports', async () => {
    const source = `
      import { Shape, Color } from "./shapes";
      import { Missing } from 'types-only';
      namespace Units { export const cm = 10; }
      class Box implements Shape { constructor(readonly size: number, other?: Missing) {} }
      const same = <T>(value: T) => <T>value;
      console.log(Color[Color.Blue], same(new Box(Units.cm).size));`;
    const shapes = 'export interface Shape {}\nexport enum Color { Red, Blue }';
    expect(await run(source, { ...manifest, 'shapes.ts': shapes })).toEqual(['Blue 10']);
  });

  it('resolves paths, directories, .js for .ts, JSON and both kinds of package', async () => {
    const source = `
      import a from '@app/a';
      import b from 'lib/b.js';
      import c from "./lib";
      import d from "./d.json";
      import e from "./e.mjs";
      import f = require('./f.cjs');
      import g from 'old';
      import h from 'new';
      import i from "./user.service";
      console.log(a, b, c, d.name, e, f, g, h, i);`;
    const files = {
      ...manifest,
      'tsconfig.json': '{ // comment\n "extends": "./config/base", }',
      'config/base.json':
        '{"compilerOptions":{"baseUrl":"..","paths":{"@app/*":["no/*","lib/*"]}}}',
      'lib/a.ts': 'export default "a" as string',
      'lib/b.ts': 'export default "b"',
      'lib/b.js': 'throw new Error("stale output")',
      'lib/index.ts': 'export default "c"',
      'd.json': '{ "name": "d" }',
      'e.mts': 'export default "e"',
      'f.cts': 'export = "f"',
      'node_modules/old/index.js': 'module.exports = "g"',
      'node_modules/new/package.json': '{ "type": "module", "exports": { "import": "./i.js" } }',
      'node_modules/new/i.js': 'export default "h"',
      'user.service.ts': 'export default "i"',
    };
    expect(await run(source, files)).toEqual(['a b c d e f g h i']);
  });

  it('emits metadata for legacy decorators', async () => {
    const source = `
      import { Store } from "./store";
      import { Options } from "./options";
      const Injectable = (): ClassDecorator => () => {};
      @Injectable() class Service { constructor(store: Store, n: number, options: Options) {} }`;
    const store = `
      export class Store {}
      (Reflect as any).metadata = (key: string, types: Function[]) => () =>
        console.log(key, types.map(({ name }) => name).join());`;
    const options = tsconfig({ experimentalDecorators: true, emitDecoratorMetadata: true });
    const files = { ...manifest, ...options, 'store.ts': store, 'options.d.ts': 'export {}' };
    expect(await run(source, files)).toEqual(['design:paramtypes Store,Number,Object']);
    expect('metadata' in Reflect).toBe(false);
  });

  it('runs standard decorators and top-level await', async () => {
    const source = `
      import twice from "./twice";
      class Sum { @twice of(n: number) { return n; } }
      console.log(await Promise.resolve(new Sum().of(4)), import.meta.url.endsWith('main.ts'));`;
    const twice = 'export default (f: any, c: any) => (n: number) => c.name + f(n) * 2';
    expect(await run(source, { ...manifest, 'twice.ts': twice })).toEqual(['of8 true']);
  });

  it('names the TypeScript line in stacks', async () => {
    const source = `import { fail } from "./my lib/fail";\ntype T = 1;\n\nfail();`;
    const fail =
      'enum E { A }\ninterface I {}\n\nexport function fail() {\n  throw new Error("no");\n}';
    const lines = await run(source, { ...manifest, 'my lib/fail.ts': fail });
    expect(lines[1]).toMatch(/\/my lib\/fail\.ts:5:\d+\)$/);
    expect(lines[2]).toMatch(/\/main\.ts:4:\d+\)?$/);
  });
});

describe('tsconfig.json', () => {
  it('decides whether class fields are defined', async () => {
    const source = 'class A { x?: number }\nconsole.log("x" in new A());';
    expect(await run(source, tsconfig({ target: 'es2021' }))).toEqual(['false']);
    expect(await run(source, tsconfig({ target: 'es2022' }))).toEqual(['true']);
    const off = tsconfig({ target: 'es2022', useDefineForClassFields: false });
    expect(await run(source, off)).toEqual(['false']);
  });

  it('selects the JSX factory', async () => {
    const source = 'const h = (tag: string, p: any) => tag + p.n;\nconsole.log(<b n={1} />);';
    expect(await run(source, tsconfig({ jsx: 'react', jsxFactory: 'h' }), 'a.tsx')).toEqual(['b1']);
  });

  it('has the defaults of the installed TypeScript version', async () => {
    const files = {
      ...tsconfig({ module: 'commonjs' }),
      'node_modules/typescript/package.json': '{ "version": "5.4.0" }',
      'node_modules/app/index.js': 'module.exports = () => "called"',
    };
    expect(await run('import * as app from "app"; console.log(app());', files)).toEqual(['called']);
  });

  it('is that of the referenced project that includes the file', async () => {
    const files = {
      'tsconfig.json': '{ "files": [], "references": [{ "path": "./tsconfig.app.json" }] }',
      'tsconfig.app.json': '{ "include": ["*.ts"], "compilerOptions": { "target": "es2020" } }',
    };
    expect(await run('class A { x?: 1 }\nconsole.log("x" in new A());', files)).toEqual(['false']);
  });

  it('is named when its base is missing', async () => {
    const lines = await run('', { 'tsconfig.json': '{ "extends": "./gone.json" }' });
    expect(lines[0]).toMatch(/tsconfig\.json cannot be used: .*gone\.json/);
  });
});

describe('source positions', () => {
  it('are given for syntax errors', async () => {
    expect((await run('type A = 1;\nconst x: = 1;'))[0]).toMatch(/^SyntaxError.*main\.ts:2:10\)/);
    expect((await run('\n\nconst = 1;', {}, 'a.cjs'))[0]).toMatch(/^SyntaxError.*a\.cjs:3:7\)/);
  });

  it('follow the source map of compiled JavaScript', async () => {
    const source = 'interface A {}\ntype B = 1;\n\nthrow new Error("no");';
    const { code, map } = transpile(join(writePackage({ 'a.ts': source }), 'a.ts'));
    const shipped = JSON.stringify({ ...JSON.parse(map!), sources: ['../src/a.ts'] });
    const files = { 'src/a.ts': source, 'dist/a.js.map': shipped };
    const lines = await run(`${code}//# sourceMappingURL=a.js.map\n`, files, 'dist/a.js');
    expect(lines[1]).toMatch(/\/src\/a\.ts:4:\d+\)?$/);
  });
});
