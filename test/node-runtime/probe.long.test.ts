import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { currentSite } from '../../src/node-runtime/probe/current-site.ts';
import type { CodeProbe, ProbedProcess, SourceSite } from '../../src/node-runtime/probe/probe.ts';
import { ForeignClients } from './clients/cluster.ts';
import { Stage, writePackage } from './stage.ts';

type Files = Record<string, string>;
const library = (source: string): Files => ({ 'node_modules/lib/index.js': source });

/** Runs a program with and without the probe, and requires the same output and digest. */
async function probed(source: string, probe: CodeProbe, files: Files = {}, name = 'main.ts') {
  const entry = join(writePackage({ ...files, [name]: source }), name);
  const stages: Stage[] = [];
  for (const observers of [{}, { probe }]) {
    const stage = new Stage();
    stage.startEntry('m', { entry, ...observers });
    await stage.run(5);
    stages.push(stage);
  }
  const [plain, watched] = stages as [Stage, Stage];
  // Bun places a suspended frame at another column of its line.
  const said = ({ lines }: Stage) => lines.m?.map((line) => line.replace(/:\d+\)?$/, ''));
  expect(said(watched)).toEqual(said(plain));
  expect(watched.world.digest).toBe(plain.world.digest);
  return watched;
}

describe('the site of a write', () => {
  it('is the kafkajs call that led to the request', async () => {
    const requests: { apiKey: number; text: string; line: string | undefined }[] = [];
    const probe: CodeProbe = {
      wrote(_connection, bytes, site) {
        const buffer = Buffer.from(bytes);
        requests.push({ apiKey: buffer.readInt16BE(4), text: String(buffer), line: site?.text });
      },
    };
    const digests: string[] = [];
    for (const observers of [{}, { probe }]) {
      const clients = new ForeignClients('probe');
      await clients.createTopic('orders', 1);
      clients.startWith('billing', 'probed-billing.ts', observers);
      await clients.run(5);
      expect(clients.exits).toEqual([]);
      digests.push(clients.cluster.world.digest);
    }
    expect(digests[1]).toBe(digests[0]);
    const linesOf = (key: number, containing = ''): unknown[] => [
      ...new Set(
        requests
          .filter(({ apiKey, text }) => apiKey === key && text.includes(containing))
          .map(({ line }) => line),
      ),
    ];
    const [produce, fetch, offsetCommit, joinGroup, endTxn] = [0, 1, 8, 11, 26] as const;
    for (const value of ['awaited', 'floating', 'queued', 'transactional', 'in the handler']) {
      expect(linesOf(produce, value)).toEqual([expect.stringContaining(`(record('${value}'))`)]);
    }
    const run = 'await consumer.run({';
    expect(linesOf(offsetCommit)).toEqual([expect.stringContaining('commitOffsets('), run]);
    expect(linesOf(offsetCommit, 'by hand')).toEqual([expect.stringContaining('commitOffsets(')]);
    expect([linesOf(fetch), linesOf(joinGroup)]).toEqual([[run], [run]]);
    expect(linesOf(endTxn)).toEqual(['await transaction.commit();']);
  });

  it('is the call of a request that waited for a socket of its agent', async () => {
    const source = `import http from 'node:http';
      http.createServer((_, response) => response.end('ok')).listen(80).unref();
      const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
      http.get('http://m/first', { agent }, (response) => response.resume());
      http.get('http://m/second', { agent }, (response) => response.resume());`;
    const lines = {};
    await probed(source, {
      wrote(_connection, bytes, site) {
        const [, path] = /^GET (\S+)/.exec(String(Buffer.from(bytes))) ?? [];
        if (path) lines[path] = site?.line;
      },
    });
    expect(lines).toEqual({ '/first': 4, '/second': 5 });
  });

  it('is the call of fetch or http, also on a reused connection', async () => {
    const source = `import http from 'node:http';
      http.createServer((_, response) => response.end('ok')).listen(80).unref();
      await (await fetch('http://m/first')).text();
      await new Promise((resolve) => setTimeout(resolve, 100));
      await (await fetch('http://m/second', { method: 'POST', body: 'body' })).text();
      http.get('http://m/third', (response) => response.resume());`;
    const writes: string[] = [];
    await probed(source, {
      wrote({ id, remoteHost, remotePort }, bytes, site) {
        const start = Buffer.from(bytes)
          .toString()
          .split(/ HTTP|\r/)[0];
        if (remotePort === 80) writes.push(`${remoteHost} ${id} ${start} ${site?.line}`);
      },
    });
    expect(writes).toEqual([
      'm 1 GET /first 3',
      'm 1 POST /second 5',
      'm 1 body 5',
      'm 3 GET /third 6',
    ]);
  });
});

describe('the current site', () => {
  it('returns to a library after the handlers that it calls', async () => {
    const source = `import lib from 'lib';
      lib.run([
        () => String(1),
        () => JSON.parse('{'),
        async () => { String(1); await null; String(2); },
        (unused = String(1)) => {},
        () => new (class { field = String(1) })(),
        () => (function* () { String(1); yield; })().next(),
        async () => { for await (const one of [String(1)]) String(one); },
      ]);
      await lib.query();`;
    const files = library(`const here = require('here');
      exports.run = async (handlers) => {
        for (const handler of handlers) {
          let result;
          try { result = handler(); } catch {}
          here();
          await result;
          await new Promise((resolve) => setTimeout(() => process.nextTick(() => resolve(here()))));
        }
      };
      exports.query = () => ({ then: (resolve) => resolve(here()) });`);
    const lines: unknown[] = [];
    const stage = new Stage();
    const provide = { here: () => () => lines.push(currentSite()?.line) };
    stage.start('m', source, { name: 'main.ts', files, provide, probe: {} });
    await stage.run(1);
    expect(lines).toEqual([2, 11, ...Array(13).fill(2)]);
  });
});

describe('instrumented code', () => {
  it('behaves as written, in the same microtask order', async () => {
    const source = `'use strict'
      const log = (...values) => console.log(...values)
      let turn = 0
      ;(async () => { for (let i = 0; i < 40; i++) { await null; turn++ } })()
      class Sub extends Promise {}
      class A { static { log('static') } named = () => {}
        #p() { return this } p() { return this.#p() } }
      class B extends A { constructor(a = log('default'), { b = () => {} } = {}) { super(); log(b.name) } }
      function twice() { var f; function f() { return 1 } return f() }
      function* numbers() { const got = yield
        log(got); yield* [1, 2] }
      async function* later() { yield 1; yield 2 }
      async function main() {
log(new B().p().named.name, new A instanceof A, twice(), null?.a().b(), log.no?.(), ((1, 2)),)
        log([...numbers()], (function () { return [this, arguments.length] })(), eval('turn'))
        for (const value of [1, Promise.resolve(), { then: (go) => go() }, Sub.resolve()]) {
          await(value); log(turn)
        }
        outer: for await (const a of later()) for await (const b of later()) {
        log(a, b, turn); continue outer }
        try { await Promise.reject(1) } catch { log(turn) } finally { log('finally') }
        if (turn < 0) log('no'); else if (turn) log('yes'); else throw 1
        switch (1) { case 1: log('b'.localeCompare('a')) }
        do log('once'); while (false)
        log((() => new Error('here').stack.split('\\n')[1].replace(/.*\\//, ''))())
      }
      main()`;
    const { lines, exits } = await probed(source, {}, {}, 'main.cjs');
    expect(exits.m).toEqual(['0 nothing left to do']);
    expect(lines.m?.at(-1)).toMatch(/^main\.cjs:25:/);
  });

  it('reports calls and awaits, and leaves a hung await open', async () => {
    const source = `interface Unused {}
      async function main() {
        await Promise.reject(1)
          .catch(String);
        try { await Promise.reject(2); } catch {}
        for await (const one of [1]) {}
        await new Promise(() => {});
      }
      main();`;
    const events: string[] = [];
    await probed(source, {
      called: ({ line, column }) => events.push(`call ${line}:${column}`),
      awaits({ line }) {
        events.push(`await ${line}`);
        return () => events.push(`resume ${line}`);
      },
    });
    expect(events).toEqual([
      ...['call 9:7', 'call 3:23', 'call 4:12', 'await 3', 'resume 3'],
      ...['call 5:29', 'await 5', 'resume 5', 'await 6', 'resume 6', 'await 6', 'resume 6'],
      ...['call 7:15', 'await 7'],
    ]);
  });

  it('reports the disposal of `await using` as an await, and leaves a hung one open', async () => {
    const source = `const closing = (then) => ({ [Symbol.asyncDispose]: () => new Promise(then) });
      async function quick() { await using _ = closing((done) => done()); }
      async function hung() { await using _ = closing(() => {}); }
      quick().then(() => console.log('closed'));
      hung();
      for (const turn of [1, 2, 3, 4]) console.log(await turn);`;
    const open = new Set();
    const seen = [];
    const awaits = ({ line }) => {
      seen.push(line);
      open.add(line);
      return () => open.delete(line);
    };
    await probed(source, { awaits }, {}, 'main.mjs');
    expect([seen.slice(0, 2), [...open]]).toEqual([[2, 3], [3]]);
  });

  it('reports each error once, at its innermost line', async () => {
    const source = `import lib from 'lib';
      function read(order: any) {
        String(order);
        return order.a.b;
      }
      async function pay() {
        try {
          await lib.fail();
        } finally {
          String(1);
        }
      }
      try { (() => read({}))(); } catch {}
      try { (() => { throw 'text'; })(); } catch {}
      (() => { try { JSON.parse('{'); } catch {} })();
      await (async () => await pay())().catch(() => {});
      await lib.fail();`;
    const files = library('exports.fail = async () => { await null; throw new RangeError("no") }');
    const errors: string[] = [];
    await probed(source, { threw: ({ name }, { line }) => errors.push(`${name} ${line}`) }, files);
    expect(errors).toEqual(['TypeError 4', 'string 14', 'RangeError 8', 'RangeError 17']);
  });

  it('names signal handlers and what keeps the process alive', async () => {
    const source = `import net from 'node:net';
      const server = net.createServer().listen(80);
      setInterval(() => {}, 1000);
      setInterval(() => {}, 1000).unref();
      process.once('SIGTERM', () => clearTimeout(timer));
      const timer = setTimeout(() => {}, 60_000);
      process.on('SIGINT', () => {});
      net.connect(80, 'm');`;
    let running: ProbedProcess | undefined;
    const signals: unknown[] = [];
    const stage = await probed(source, {
      started(process) {
        running = process;
      },
      onSignal: (signal, { handlers }) => signals.push(signal, ...handlers.map(({ line }) => line)),
    });
    stage.world.machine('m').stop();
    await stage.run(1);
    expect(signals).toEqual(['SIGTERM', 5]);
    const handles = running?.keptAliveBy().map(({ kind, site }) => `${kind} ${site?.line}`);
    expect(handles).toEqual(['server 2', 'timer 3', 'socket 8', 'socket undefined']);
  });
});

describe('without a probe', () => {
  const parse = library(`exports.parse = (text) => JSON.parse(text);
    exports.fail = async () => { await null; throw new RangeError('no'); };`);
  const at = (site: SourceSite | null): string => `${site?.line}:${site?.column} ${site?.text}`;

  it.each([
    ['type A = 1;\n  throw new RangeError("x");', 'RangeError 2:3 throw new RangeError("x");'],
    ['type A = 1;\nconst x: = 1;', 'SyntaxError 2:10 const x: = 1;'],
    [
      'import { parse } from "lib";\nconst f = async () =>\n parse("{");\nsetTimeout(f);',
      'SyntaxError 3:2 parse("{");',
    ],
    [
      'import { fail } from "lib";\nasync function f() {\n await fail();\n}\nf();',
      'RangeError 3:2 await fail();',
    ],
    ['Promise.reject("text");', 'string undefined:undefined undefined'],
  ])('a crash is reported with its line: %j', async (source, expected) => {
    const crashes: string[] = [];
    const stage = new Stage();
    stage.start('m', source, {
      ...{ name: 'main.ts', files: parse },
      onCrash: ({ name, site }) => crashes.push(`${name} ${at(site)}`),
    });
    await stage.run(1);
    expect(crashes).toEqual([expected]);
  });

  it('a call of process.exit is reported with its line', async () => {
    const calls: string[] = [];
    const stage = new Stage();
    stage.start('m', 'type A = 1;\nPromise.reject().catch(() => process.exit(3));', {
      name: 'main.ts',
      onExitCall: (code, site) => calls.push(`${code} ${site?.line}`),
    });
    await stage.run(1);
    expect(calls).toEqual(['3 2']);
  });
});
