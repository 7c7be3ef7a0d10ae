import processes, { execFileSync, spawn, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { lookup, promises } from 'node:dns';
import { existsSync } from 'node:fs';
import { get } from 'node:http';
import { type AddressInfo, connect, createServer, Socket } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Stage, writePackage } from '../stage.ts';

const host = '127.0.0.1';
const marker = join(writePackage({}), 'started');
let [port, connections] = [0, 0];
const listener = createServer((socket) => {
  connections++;
  socket.end();
});
beforeAll(async () => {
  await new Promise<void>((done) => listener.listen(0, host, done));
  ({ port } = listener.address() as AddressInfo);
});
afterAll(() => void listener.close());

const visit = (): Promise<unknown> =>
  new Promise((done) => connect(port, host).resume().on('close', done));

/** The listener accepts in order, so it has seen each earlier connection after this one. */
async function expectNothingReached(): Promise<void> {
  await visit();
  expect([connections, existsSync(marker)]).toEqual([1, false]);
  connections = 0;
}

// biome-ignore lint/suspicious/noExplicitAny: the types of Deno and Bun are not installed.
const { Deno, Bun } = globalThis as any;
/** As a library takes them when it is loaded, before any guard. */
const early = { connect, connectTls, get, lookup, spawn, spawnSync, execFileSync, createSocket };
const attempts: Record<string, () => unknown> = {
  connect: () => early.connect(port, host),
  Socket: () => new Socket().connect(port, host),
  tls: () => early.connectTls(port, host),
  http: () => early.get({ host, port }),
  fetch: () => fetch(`http://${host}:${port}`),
  listen: () => createServer().listen(0, host),
  udp: () => early.createSocket('udp4').bind(0, host),
  // Bun's lookup ends in nothing that can be replaced, so only its import is guarded.
  lookup: () => (Bun ? lookup : early.lookup)('localhost', () => {}),
  'promised lookup': () => promises.lookup('localhost'),
  spawn: () => early.spawn('touch', [marker]),
  // Deno's synchronous calls end in nothing that can be replaced.
  spawnSync: () => (Deno ? processes : early).spawnSync('touch', [marker]),
  execFileSync: () => (Deno ? processes : early).execFileSync('touch', [marker]),
  ...(Deno && {
    'Deno.connect': () => Deno.connect({ hostname: host, port }),
    'Deno.Command': () => new Deno.Command('touch', { args: [marker] }).outputSync(),
  }),
  ...(Bun && {
    'Bun.connect': () => Bun.connect({ hostname: host, port, socket: { data() {} } }),
    'Bun.spawnSync': () => Bun.spawnSync(['touch', marker]),
    'Bun.dns': () => Bun.dns.lookup('localhost'),
  }),
};

describe('a service that holds a function of the real runtime', () => {
  it.each(Object.keys(attempts))(
    'fails the run with %s, though it catches the error',
    async (name) => {
      const stage = new Stage();
      stage.start('m', `(async () => require('real')())().catch(() => {})`, {
        provide: { real: () => attempts[name] },
      });
      await expect(stage.run(1)).rejects.toThrow(
        /escaped to the ambient world: (new )?(node:|fetch|Deno|Bun)/,
      );
      await expectNothingReached();
    },
  );
});

it('a worker refuses a connection between events, and the run does not pass', async () => {
  const folder = writePackage({
    'api.cjs': `require('http').createServer((_, response) => response.end()).listen(80);
      Array.leak();`,
    // Built-in classes are shared, so a scenario's package can leave a real function on one.
    'node_modules/late/index.js': `const { connect } = require('net'), attempt = () => {
      try { connect(${port}, '${host}') } catch {} };
      Array.leak = () => (Array.signal = AbortSignal.timeout(0)).addEventListener('abort', attempt);`,
    'leak.mjs': `import './node_modules/late/index.js';
      export default {
        name: 'leak',
        description: 'A service gets hold of the real network.',
        cluster: false,
        machines: { api: { entry: new URL('api.cjs', import.meta.url) } },
        load: [{ http: 'http://api:80/', perSecond: 5 }],
        phases: { warmUpMs: 1_000, chaosMs: 1_000, calmMs: 0 },
      };`,
  });
  const command = fileURLToPath(new URL('../../../bin/ordeal.js', import.meta.url));
  const args = [...(Deno ? ['run', '-A'] : []), command, 'run', './leak.mjs', '--runs', '1'];
  const { stdout, stderr } = await promisify(processes.execFile)(process.execPath, args, {
    cwd: folder,
  }).then(
    () => expect.unreachable(),
    (error) => error,
  );
  expect(stdout + stderr).toMatch(/ambient world: node:net\S*connect at \S*late\/index.js:2/);
  await expectNothingReached();
});
