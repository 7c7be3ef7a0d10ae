import { execFileSync } from 'node:child_process';
import { cpSync, realpathSync } from 'node:fs';
import { expect, it } from 'vitest';
import { flow, scenario } from '../../src/index.ts';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { findProgram } from '../../src/processes/launch.ts';
import { timedTrial } from '../../src/sweep/trial/timed-trial.ts';
import { writePackage } from '../node-runtime/stage.ts';
import { hasSupervisor, phases } from './kit.ts';

/** Each forwards a request, and responds with success whatever the outcome. */
const files = {
  'threads.py': `import os, http.client, http.server
class Api(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers['content-length']))
        early = os.environ.get('EARLY')
        if os.environ.get('SPOOL'):
            with open(os.environ['SPOOL'], 'ab') as spool: spool.write(body + b'\\n')
        if early: self.respond()
        if os.environ.get('DROPS', 'none').encode() not in body: forward(body)
        if os.environ.get('HEARTBEATS'): forward(b'')
        if not early: self.respond()
    def respond(self):
        self.wfile.write(b'HTTP/1.0 202 OK\\r\\ncontent-length: 0\\r\\n\\r\\n')
def forward(body):
    ledger = http.client.HTTPConnection('ledger')
    ledger.request('POST', '/orders', body)
    status = ledger.getresponse().status  # guilty
    if status >= 500 and body and os.environ.get('RETRIES'): forward(b'')
http.server.ThreadingHTTPServer(('', 3000), Api).serve_forever()`,
  'packages/httplib.py': `import asyncio
async def post(request):
    reader, writer = await asyncio.open_connection('ledger', 80)
    writer.write(request)
    await reader.readline()`,
  'packages/httplib-1.dist-info/RECORD': '',
  'tasks.py': `import asyncio, sys
sys.path.append('packages')
import httplib
async def handle(reader, writer):
    request = await reader.readuntil(b'}')
    await httplib.post(request)  # guilty
    writer.write(b'HTTP/1.0 202 OK\\r\\ncontent-length: 0\\r\\n\\r\\n')
    writer.close()
async def main():
    await (await asyncio.start_server(handle, port=3000)).serve_forever()
asyncio.run(main())`,
  'main.mjs': `import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
createServer(async (request, response) => {
  const body = await text(request);
  await fetch('http://ledger/orders', { method: 'POST', body }); // guilty
  response.end();
}).listen(3000);`,
  'main.ts': `import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
interface Order {
  readonly id: string;
}
createServer(async (request: IncomingMessage, response): Promise<void> => {
  const body = (await text(request)) as string;
  await fetch('http://ledger/orders', { method: 'POST', body } satisfies RequestInit); // guilty
  response.end();
}).listen(3000);`,
  'main.cts': `const http: typeof import('node:http') = require('node:http');
http.createServer(async (request, response): Promise<void> => {
  const body: string = await require('node:stream/consumers').text(request);
  await fetch('http://ledger/orders', { method: 'POST', body }); // guilty
  response.end();
}).listen(3000);`,
  'moves-lines.mjs': `import { registerHooks } from 'node:module';
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    return url.includes('/main.') ? { ...loaded, source: '\\n' + loaded.source } : loaded;
  },
});`,
  'Api.java': `package shop;
import java.net.*;
class Api {
  public static void main(String[] args) throws Exception {
    var server = com.sun.net.httpserver.HttpServer.create(new InetSocketAddress(3000), 0);
    server.createContext("/", exchange -> {
      var ledger = (HttpURLConnection) new URL("http://ledger/orders").openConnection();
      ledger.setDoOutput(true);
      ledger.getOutputStream().write(exchange.getRequestBody().readAllBytes());
      ledger.getResponseCode(); // guilty
      exchange.sendResponseHeaders(202, -1);
    });
    if (new java.io.File("/ordeal/classes").canWrite()) System.exit(1);
    if (args.length > 0) server.setExecutor(virtualThreads());
    server.start();
  }
  static java.util.concurrent.Executor virtualThreads() throws Exception {
    var create = java.util.concurrent.Executors.class.getMethod("newVirtualThreadPerTaskExecutor");
    return (java.util.concurrent.Executor) create.invoke(null);
  }
}`,
};

const at = (action) => ({
  kind: 'at-effect',
  actions: [action],
  operation: 'POST ledger/orders',
  target: 'api',
  atMs: 0,
  durationMs: 900,
});

async function run(api, fault = at('retriable-error'), locates = true) {
  const [from, to] = [{ http: 'http://api:3000/orders' }, { http: 'http://ledger/orders' }];
  const given = scenario({
    name: 'api',
    description: 'It forwards orders.',
    cluster: false,
    sharedFiles: false,
    phases,
    machines: { api: { cwd: writePackage(files), catchUpWithinMs: 8_000, ...api } },
    faults: { script: [fault] },
    load: [{ ...from, perSecond: 9, request: (n) => ({ body: { id: `o${n}` } }) }],
    expect: [flow({ from, to, id: ({ value }) => (value ? JSON.parse(value).id : []) })],
  });
  const { record } = await timedTrial(given, '1', {}, { locates });
  const [{ about, evidence }] = record.violations;
  const warned = record.warnings?.find(({ rule }) => rule === 'no-source-line')?.message;
  const line = causeOf(evidence)?.site?.text;
  return { digest: record.digest, cause: about.cause, state: about.state, line, warned, evidence };
}

const guilty = { cause: 'call-failed', line: expect.stringContaining('guilty'), warned: undefined };
const threads = ['python3', '-S', 'threads.py'];
const supervised = it.runIf(hasSupervisor());

supervised.each([
  ['Python with asyncio', ['python3', '-S', 'tasks.py']],
  ['Python below a shell', ['sh', '-c', '/usr/bin/python3 -S threads.py; true']],
  ['TypeScript', ['node', 'main.ts']],
  ['TypeScript with require', ['node', 'main.cts']],
])('names the line of a failed call in %s', async (_, command) => {
  expect(await run({ command })).toMatchObject(guilty);
});

supervised.each(['main.ts', 'main.mjs'])(
  'names no line of %s if a loader moves it',
  async (file) => {
    expect(await run({ command: ['node', '--import', './moves-lines.mjs', file] })).toMatchObject({
      line: undefined,
      warned: expect.stringContaining(`a loader has moved the lines of ${file}`),
    });
  },
);

supervised('names the line in a Node whose path the kernel lists with an escape', async () => {
  const cwd = writePackage(files);
  cpSync(realpathSync(findProgram('node', '/')), `${cwd}/a\nb/node`);
  expect(await run({ cwd, command: ['./a\nb/node', 'main.mjs'] })).toMatchObject(guilty);
});

const withJava = it.runIf(hasSupervisor() && findProgram('javac', '/'));

function javaService(flag) {
  const cwd = writePackage(files);
  execFileSync('javac', [flag, '-d', '.', 'Api.java'], { cwd });
  execFileSync(
    'jar',
    ['--date=2026-01-01T00:00:00Z', '-c', '-f', 'api.jar', '-e', 'shop.Api', 'shop/Api.class'],
    { cwd },
  );
  return { cwd, command: ['java', '-XX:TieredStopAtLevel=1', '-jar', 'api.jar'] };
}

withJava('names the line in Java, and has one digest with any cache', async () => {
  const found = await run(javaService('-g'));
  expect(found).toMatchObject(guilty);
  expect((await run(javaService('-g'), undefined, false)).digest).toBe(found.digest);
});

withJava('says why Java without debug information has no line', async () => {
  expect(await run(javaService('-g:none'))).toMatchObject({
    line: undefined,
    warned: expect.stringContaining('compile it with -g'),
  });
});

withJava('names the line at which a virtual thread is parked', async () => {
  const cwd = writePackage(files);
  execFileSync('javac', ['-d', '.', 'Api.java'], { cwd });
  expect(await run({ cwd, command: ['java', 'shop.Api', 'virtual'] })).toMatchObject(guilty);
});

supervised('says why a process whose output is redirected has no line', async () => {
  const { warned } = await run({
    command: ['sh', '-c', '/usr/bin/python3 -S threads.py >/dev/null'],
  });
  expect(warned).toContain('do not redirect its output');
});

supervised('blames no crash for a request that the process drops anyway', async () => {
  const found = await run({ command: threads, env: { DROPS: '"o0"' } }, at('crash-after'));
  expect(found).toMatchObject({ cause: 'dropped' });
});

supervised.each([
  [{}, 'ended-before-output', 'in-memory'],
  [{ SPOOL: '{{scratch}}/spool' }, 'dropped', undefined],
])(
  'gives a crash of a process with %j the cause %s and the state %s',
  async (env, cause, state) => {
    const found = await run({ command: threads, env: { EARLY: '1', ...env } }, at('crash-before'));
    expect(found).toMatchObject({ cause, state });
  },
);

supervised('blames no ignored error if a retry without the body succeeded', async () => {
  const { cause, evidence } = await run({ command: threads, env: { RETRIES: '1' } });
  expect(cause).toBe('dropped');
  const replies = evidence.filter(({ server }) => server === 'ledger').map(({ reply }) => reply);
  expect(replies).toEqual([expect.stringMatching(/^5\d\d/), expect.stringMatching(/^2\d\d/)]);
});

supervised('names the line in a Python thread, and takes no heartbeat for a retry', async () => {
  expect(await run({ command: threads, env: { HEARTBEATS: '1' } })).toMatchObject(guilty);
});
