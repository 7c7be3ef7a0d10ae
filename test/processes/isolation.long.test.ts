import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { Root } from '../../src/processes/files/root.ts';
import { isolation } from '../../src/processes/network/availability.ts';
import { Namespace } from '../../src/processes/network/namespace.ts';
import { Workspace } from '../../src/processes/workspace.ts';
import { id } from '../kafka-services/kit.ts';
import { billing, node, phases } from './kit.ts';

const script = (text) => ['node', '-e', text];
const serving = (port, first = '') =>
  script(`${first}; http.createServer((_, response) => response.end()).listen(${port})`);
const served = (machines, more = {}) => ({
  name: 'served',
  description: 'A server responds.',
  cluster: false,
  complete: false,
  phases,
  faults: {},
  machines,
  load: [{ http: 'http://api:8080/', perSecond: 3, request: (n) => ({ body: { id: `o${n}` } }) }],
  ...more,
});

function project() {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-project-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'given'), '');
  return folder;
}

async function listener(where = { port: 0 }) {
  const server = createServer((socket) => {
    server.reached = true;
    socket.destroy();
  });
  await new Promise((done) => server.listen(where, done));
  onTestFinished(() => server.close());
  return server;
}

const isolated = describe.runIf('privilege' in (await isolation()));

// The two engines have their own network code, and mount the same files in different ways.
isolated.each(['0', '1'])('an isolated process, real time %s', (mode) => {
  beforeEach(() => void vi.stubEnv('ORDEAL_REAL_TIME', mode));

  it('cannot reach a listener outside, and each address that it lacks is named', async () => {
    const outside = await listener({ host: '127.0.0.1', port: 0 });
    const path = `/tmp/ordeal-test-${process.pid}.sock`;
    const local = await listener({ path });
    const { port } = outside.address();
    const first = `for (const to of [[${port}], [5432, 'orders.example'], [25, '192.0.2.1'], ['${path}']])
      net.connect(...to).on('error', () => {})`;
    const given = served({ api: { command: serving(8080, first) } });
    const { result } = await trial({ ...given, phases: { ...phases, chaosMs: 4_000 } });
    expect([outside.reached, local.reached]).toEqual([undefined, undefined]);
    expect(result.verdict).toBe('inconclusive');
    expect(result.reason).toMatch(/api never reached \S+:\d+, .* realNetwork: true/);

    const mayNotReach = [`localhost:${port}`, 'orders.example:5432', '192.0.2.1:25'];
    given.machines.api.mayNotReach = mayNotReach;
    const allowed = await trial({ ...given, phases: { ...phases, chaosMs: 4_000 } });
    expect(allowed.result.verdict).toBe('pass');
    expect(
      JSON.stringify(allowed.result.warnings)
        .match(/(?<=reached )\S+(?=,)/g)
        .sort(),
    ).toEqual(mayNotReach.toSorted());
  });

  it('listens on the port of its source, and reaches another service on that port', async () => {
    const api = (TARGETS) => ({
      command: node('api.mjs'),
      defaultEnv: false,
      env: { PORT: '8080', TARGETS },
    });
    const bank = 'http://bank.example:8080/';
    const given = served(
      { api: { ...api('http://relay:8080'), count: 2 }, relay: api(bank) },
      { expect: [flow({ from: { http: 'http://api:8080/' }, to: { http: bank }, id })] },
    );
    expect((await trial(given)).result).toMatchObject({ verdict: 'pass', warnings: [] });
  });

  it('finds the brokers at localhost:9092, and creates its own topic', async () => {
    const given = billing({ defaultEnv: false, env: { FIXED: '9092', CREATES: 'orders' } });
    const topics = [
      { name: 'orders', partitions: 2, replicationFactor: 1, createdByService: true },
      { name: 'payments' },
    ];
    const { result } = await trial({ ...given, topics });
    expect(result).toMatchObject({ verdict: 'pass', processes: [{ started: 1 }] });
  });

  it('starts from the project and what its set-up wrote, and leaves the project as it was', async () => {
    const cwd = project();
    vi.stubEnv('HOME', project());
    const local = await listener({ path: join(cwd, 'socket') });
    const first = `for (const one of ['given', 'set-up', 'other', '/etc/ordeal/a', '/ordeal-app/other']) fs.readFileSync(one);
      for (const one of ['own', os.homedir() + '/own']) fs.mkdirSync(one);
      fs.writeFileSync('/etc/ordeal/a', 'changed');
      net.connect('socket').on('error', () => {});
      console.log(process.cwd(), os.homedir())`;
    const mounts = { '/etc/ordeal/a': 'given', '/ordeal-app': '.', other: 'given' };
    const { result } = await trial(
      served({
        migrate: { command: ['touch', 'set-up'], cwd, setUp: true },
        api: { command: serving(8080, first), cwd, count: 2, mounts },
      }),
    );
    expect(result.verdict, result.reason).toBe('pass');
    expect(result.standIns[0].message).toContain('wrote given to its own copy');
    expect(result.processes.at(-1).output).toEqual(['/ordeal/work/project /ordeal/home']);
    expect([readdirSync(cwd), readdirSync(process.env.HOME)]).toEqual([
      ['given', 'socket'],
      ['given'],
    ]);
    expect([readFileSync(join(cwd, 'given'), 'utf8'), local.reached]).toEqual(['', undefined]);
    expect(['/etc/ordeal', '/ordeal-app'].filter(existsSync)).toEqual([]);
  });

  it.each(mode === '1' ? ['/tmp'] : ['the project', '/tmp'])(
    'shows read a file in %s, and leaves it as it was',
    async (place) => {
      const cwd = project();
      const file = join(place === '/tmp' ? project() : cwd, 'given');
      const env = { FOLDER: dirname(file) };
      const command =
        script(`http.createServer((request, response) => require('stream/consumers').text(request).then((body) =>
      fs.appendFile(atob('${btoa(file)}'), body + os.EOL, () => response.end()))).listen(8080)`);
      const read = () => readFileSync(file, 'utf8').split('\n').slice(0, -1);
      const flows = [flow({ from: { http: 'http://api:8080/' }, to: { read }, id })];
      // The file starts empty, and controls take long in real time.
      const more = { expect: flows, acceptGaps: ['old-records'] };
      const { result } = await trial(served({ api: { command, cwd, env } }, more));
      expect(result.verdict, result.reason).toBe('pass');
      expect(readFileSync(file, 'utf8')).toBe('');
    },
  );
});

isolated('an isolated process', () => {
  beforeEach(() => void vi.stubEnv('ORDEAL_REAL_TIME', '0'));

  it('is not blamed for an exit that an unknown address causes', async () => {
    const { result } = await trial(served({ api: { command: script('net.connect(5433)') } }));
    expect(result).toMatchObject({ verdict: 'inconclusive', violations: [] });
    expect(result.reason).toContain('api never reached localhost:5433');
  });

  it('reaches a listener outside with realNetwork', async () => {
    const outside = await listener({ host: '127.0.0.1', port: 0 });
    const first = `net.connect(${outside.address().port}, '127.0.0.1').on('error', () => {})`;
    const api = { command: serving("process.env.PORT, '127.0.0.1'", first), realNetwork: true };
    const { result } = await trial(served({ api }));
    expect(result.verdict, result.reason).toBe('pass');
    expect(outside.reached).toBe(true);
  });

  it('has a /tmp of its own, and no variable for its port without defaultEnv', async () => {
    const name = `ordeal-test-state-${process.pid}`;
    const first = `fs.mkdirSync('/tmp/' + '${name}'); assert(!process.env.PORT)`;
    const api = { command: serving(8080, first), count: 2, defaultEnv: false };
    const { result } = await trial(served({ api }));
    expect(result).toMatchObject({
      verdict: 'pass',
      processes: [{ started: 1 }, { started: 1 }],
    });
    expect(existsSync(`/tmp/${name}`)).toBe(false);
  });

  it("keeps its user in a user namespace, and sees none of the host's interfaces", async () => {
    const workspace = new Workspace();
    const root = new Root(() => workspace.numberedFolder(), []);
    const parts = { workspace, privilege: 'user', root, onConnect() {} };
    const namespace = new Namespace(parts);
    onTestFinished(() => namespace.close().then(() => workspace.close()));
    await namespace.start();
    const print = 'console.log(JSON.stringify([process.getuid(), os.networkInterfaces()]))';
    const [program, ...args] = namespace.enter([process.execPath, '-e', print], '/');
    const [uid, interfaces] = JSON.parse(spawnSync(program, args).stdout);
    const outer = (all) => Object.values(all).flatMap((one) => one.filter((it) => !it.internal));
    expect(uid).toBe(process.getuid());
    for (const { address } of outer(networkInterfaces()))
      expect(outer(interfaces).map((one) => one.address)).not.toContain(address);
  });
});

it('without namespaces, starts only a machine that asks for the network and files of the host', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'no-namespaces-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'unshare'), '#!/bin/sh\necho denied >&2\nexit 1\n', { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env.PATH}`);
  onTestFinished(() => vi.unstubAllEnvs());
  const command = serving("process.env.PORT, '127.0.0.1'", "fs.writeFileSync('started', '')");
  const run = (mode) => trial(served({ api: { command, cwd: folder, ...mode } }));
  for (const mode of [
    { realTime: true },
    { realNetwork: true },
    { realTime: true, hostFiles: true },
  ])
    await expect(run(mode)).rejects.toThrow(/namespaces are unavailable \((denied|only Linux)/);
  expect(readdirSync(folder)).toEqual(['unshare']);
  expect((await run({ realNetwork: true, hostFiles: true })).result.verdict).toBe('pass');
});
