import { describe, expect, it } from 'vitest';
import { linesOf, Stage } from '../stage.ts';

/** True only where both the globals and `import()` are those of the simulated process. */
const inside = `import('node:os').then((os) => os.hostname() === 'm' && process.execPath === '/usr/bin/node')`;

describe('code that a service makes from text', () => {
  const ways: Record<string, string> = {
    Function: `Function('return ' + code)()`,
    'new Function': `new Function('a', 'b', 'return ' + code)()`,
    'a subclass': `new (class extends Function {})('return ' + code)()`,
    constructor: `(() => {}).constructor('return ' + code)()`,
    'the constructor of a built-in': `Buffer.from.constructor('return ' + code)()`,
    async: `(async () => {}).constructor('return await ' + code)()`,
    'the parent of async': `Object.getPrototypeOf((async () => {}).constructor)('return ' + code)()`,
    generator: `(function* () {}).constructor('yield ' + code)().next().value`,
    'async generator': `(await (async function* () {}).constructor('yield ' + code)().next()).value`,
    'a default parameter': `Function('a = ' + code, 'return a')()`,
    'direct eval': 'eval(code)',
    'eval in parentheses': '(eval) /* ( */ (code,)',
    'nested eval': `eval('eval(code)')`,
    'indirect eval': '(0, eval)(code)',
    'optional eval': 'eval?.(code)',
    'eval as a callback': 'Promise.resolve(code).then(globalThis.eval)',
    'eval in a Function': `Function('text', 'return eval(text)')(code)`,
    'this of a Function': `Function('return this')().eval(code)`,
    'this of eval': `(0, eval)('this').eval(code)`,
    'this of a package': `require('sloppy').eval(code)`,
    'a member of this': `Function('text', 'return this.eval(text)')(code)`,
  };
  const files = {
    'node_modules/sloppy/index.js': 'module.exports = (function () { return this })()',
  };

  it.each(['main.cjs', 'main.mjs', 'main.ts'])('stays in the simulation in %s', async (name) => {
    const head = `import { createRequire } from 'module'; const require = createRequire(import.meta.url);`;
    const lines = Object.entries(ways).map(
      ([way, code]) => `console.log('${way}', await (${code}));`,
    );
    const source = `${name === 'main.mjs' ? head : ''} const code = ${JSON.stringify(inside)};
      setTimeout(async () => { ${lines.join('\n')} });`;
    expect(await linesOf(source, { name, files })).toEqual(
      Object.keys(ways).map((way) => `${way} true`),
    );
  });

  it('imports relative to the file that made it, and shares its modules', async () => {
    const files = {
      'lib/load.cjs': `module.exports = new Function('name', 'return import(name)')`,
      'lib/state.cjs': 'module.exports = {}',
    };
    const source = `require('./lib/load.cjs')('./state.cjs').then((found) =>
      console.log(found.default === require('./lib/state.cjs')))`;
    expect(await linesOf(source, { files })).toEqual(['true']);
  });

  it('behaves as in Node', async () => {
    const source = `
      const local = 1;
      const add = new Function('a', 'b', 'return a + b');
      console.log(add(1, 2), add.name, add.length, add instanceof Function,
        add.constructor === Function);
      console.log(eval('local + 1'), eval(7), (0, eval)('typeof local'), Function('return typeof require')());
      (0, eval)('var count = twice(2); function twice(n) { return 2 * n }');
      (0, eval)('"use strict"; var hidden = 1');
      Function('made = 5')();
      console.log((0, eval)('var count = count + 1; count'), twice(count), globalThis.hidden, globalThis.made);
      console.log(new (class { #a = 3; a = eval('eval("this.#a")') })().a, eval('b'.localeCompare('a')));
      console.log((function (eval) { return eval('import(1)') })(String));
      function Old() {}
      Old.make = function () { return new this };
      console.log(Old.make(), Function('"use strict"; return this')(), add);
      for (const make of [() => Function('}); ({'), () => (0, eval)('var import(')])
        try { make() } catch (error) { console.log(error instanceof SyntaxError) }`;
    expect(await linesOf(source)).toEqual([
      '3 anonymous 2 true true',
      '2 7 undefined undefined',
      '5 10 undefined 5',
      '3 1',
      'import(1)',
      'Old {} undefined [Function: anonymous]',
      'true',
      'true',
    ]);
  });

  it('belongs to the process that runs, and leaves the caller its own constructor', async () => {
    const stage = new Stage();
    const source = `const name = () => (() => {}).constructor('return process.env.NAME')();
      setTimeout(() => console.log(name()), 5)`;
    for (const NAME of ['a', 'b']) stage.start(NAME, source, { env: { NAME } });
    await stage.run(1);
    expect(stage.lines).toEqual({ a: ['a'], b: ['b'] });
    expect((() => {}).constructor).toBe(Function);
  });
});

describe('other ways to load code', () => {
  it('give the simulated modules', async () => {
    const source = `const net = require('net'), Module = require('module');
      new module.constructor('x')._compile('globalThis.compiled = require("net")', __filename);
      const found = [process.getBuiltinModule('net'), Module.createRequire(__filename)('net')];
      console.log([...found, Module._load('net'), compiled].map((one) => one === net).join());
      console.log(typeof Worker, typeof ShadowRealm)`;
    expect(await linesOf(source)).toEqual(['true,true,true,true', 'undefined undefined']);
  });

  it.each([
    ['node', 'node:vm.runInThisContext', `require('vm').runInThisContext('1')`],
    ['node', 'new node:worker_threads.Worker', `new (require('worker_threads').Worker)('')`],
    ['node', 'node:module.register', `require('module').register('./hooks.mjs')`],
    ['node', 'process.binding', `process.binding('tcp_wrap')`],
    ['node', 'process.dlopen', `process.dlopen(module, 'a.node')`],
    ['node', 'importing a data: URL', `await import('data:text/javascript,1')`],
    ['deno', 'importing a data: URL', `await import('data:text/javascript,1')`],
    ['deno', 'Deno.dlopen', `Function('return Deno')().dlopen('a.so', {})`],
    ['bun', 'Bun.plugin', `(0, eval)('Bun').plugin({})`],
    ['bun', 'bun:ffi', `await Function('return import("bun:ffi")')()`],
  ] as const)('are refused with their line on %s: %s', async (runtime, call, code) => {
    const refusals: unknown[] = [];
    await linesOf(`(async () => {\n${code};\n})().catch(() => {})`, {
      runtime,
      onRefusal: ({ call, site }) => refusals.push([call, site?.line]),
    });
    expect(refusals).toEqual([[call, 2]]);
  });
});
