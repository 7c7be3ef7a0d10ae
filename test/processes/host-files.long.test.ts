import { spawn, spawnSync } from 'node:child_process';
import { on, once } from 'node:events';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { freePorts } from '../cli/served-cluster.ts';
import { capturedIn, keepWorkersWarm } from '../cli/warm-workers.ts';
import { bin } from './containers/kit.ts';
import { hasSupervisor, phases } from './kit.ts';

keepWorkersWarm();
afterEach(() => void vi.unstubAllEnvs());

function folderWith(files, parent = '/tmp') {
  const top = fs.mkdtempSync(`${parent}/ordeal-files-`);
  onTestFinished(() => fs.rmSync(top, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(top, name)), { recursive: true });
    fs.writeFileSync(join(top, name), text, { mode: 0o755 });
  }
  return top;
}

const contentOf = (folder) =>
  fs
    .readdirSync(folder, { recursive: true })
    .filter((name) => !/^(project\/(reports|scenarios|\.git\w+)|home\/\.cache)/.test(name))
    .sort()
    .map((name) => join(folder, name))
    .map((path) => [path, fs.statSync(path).isFile() && fs.readFileSync(path, 'utf8')]);

const http = 'http://api:8080/';
const serve = `exec node -e 'http.createServer((_, it) => it.end()).listen(process.env.PORT)'`;
const given = (machines, more = {}) => ({
  name: 'files',
  description: 'A service uses files.',
  cluster: false,
  complete: false,
  phases,
  faults: {},
  machines,
  load: [{ http, count: 4, perSecond: 10, request: (n) => ({ body: `order-${n}` }) }],
  ...more,
});

describe.runIf(hasSupervisor())('a process that writes, renames and deletes', () => {
  const places = 'project project/mounted beside home home/named home/tool/bin variable argument';
  const files = places.split(' ').flatMap((one) => ['a', 'b', 'c'].map((it) => `${one}/${it}`));

  /** Its service exits with an error unless it has changed each place. */
  function host() {
    const all = Object.fromEntries(files.map((name) => [name, 'of the host']));
    const [top, other] = [folderWith(all, '/var/tmp'), folderWith({ a: '', b: '', c: '' })];
    const script = `for one in . ../beside $HOME $HOME/named $HOME/tool/bin ${top}/variable "$@"; do
      (cd $one && echo x >>a && echo x >d && touch b && mv b e && rm -f c && mkdir -p f) || exit 1
    done; echo changed all`;
    const project = join(top, 'project');
    fs.writeFileSync(join(project, 'change.sh'), script);
    fs.writeFileSync(join(project, 'main.sh'), `sh change.sh "$@" || exit 1; ${serve}`);
    fs.writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
    const env = { HOME: `${top}/home`, PATH: `${process.env.PATH}:${top}/home/tool/bin` };
    const args = [`${top}/argument`, other, `${top}/home/named`, '../beside'];
    const machine = {
      command: ['sh', 'main.sh', ...args, `${top}/variable/new`, '/mounted'],
      cwd: project,
      env: { FOLDER: `${top}/variable` },
      mounts: { [`${top}/variable/new`]: 'mounted', '/mounted': 'mounted' },
    };
    return { project, env, args, machine, content: () => [top, other].map(contentOf) };
  }

  it.each([
    [{}, {}],
    [{}, { sharedFiles: true }],
    [{ realTime: true }, {}],
    [{ realNetwork: true }, {}],
  ])("leaves the host's files as they were: %o %o", async (mode, more) => {
    const { env, machine, content } = host();
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    const before = content();
    const command = machine.command.with(1, 'change.sh');
    const machines = {
      first: { ...machine, ...mode, command, setUp: true },
      store: { ...machine, ...mode, server: { port: 7000, prepare: command } },
      api: { ...machine, ...mode },
    };
    const { result } = await trial(given(machines, more));
    expect(result.verdict, result.reason).toBe('pass');
    expect(content()).toEqual(before);
  });

  /** The service exits on purpose, because some of Ordeal's commands need a failed trial. */
  function exitingService(more = {}) {
    const { project, env, args, machine, content } = host();
    // A file that the empty HOME hides would make that trial inconclusive.
    for (const name of ['a', 'b', 'c']) fs.rmSync(join(env.HOME, name));
    const api = { ...machine, command: ['sh', '-c', 'sh change.sh "$@"; exit 1', 'sh', ...args] };
    const scenario = JSON.stringify(given({ api }, { load: [{ http, count: 1 }], ...more }));
    const file = join(folderWith({ 'files.mjs': `export default ${scenario};` }), 'files.mjs');
    const options = { cwd: project, env: { ...process.env, ...env }, encoding: 'utf8' };
    return { file, args, options, content };
  }

  /** Returns the first output that matches, and ends the program with the test. */
  async function startUntil(pattern, program, words, options) {
    const child = spawn(program, words, options);
    const closed = once(child, 'close');
    onTestFinished(async () => void (child.kill('SIGINT') && (await closed)));
    for await (const [text] of on(child.stdout, 'data', { close: ['end'] }))
      if (pattern.test(text)) return pattern.exec(text)[0];
    throw new Error(`${words.join(' ')} ended`);
  }

  it("leaves the host's files as they were in play", async () => {
    const { file, options, content } = exitingService({ cluster: {} });
    const before = content();
    const words = [bin, 'play', file, '--port', '0'];
    const url = await startUntil(/http:\S+/, process.execPath, words, options);
    expect((await (await fetch(url)).text()).includes('changed all')).toBe(true);
    expect(content()).toEqual(before);
  });

  const hasRedis = process.env.CI !== undefined || !spawnSync('redis-server', ['-v']).error;
  it.runIf(hasRedis)("leaves the host's files as they were in a worker", async () => {
    const { file, options, content } = exitingService();
    const before = content();
    const port = String(await freePorts(1));
    const flags = ['--port', port, '--bind', '127.0.0.1', '--save', ''];
    await startUntil(/Ready to accept/, 'redis-server', flags, { cwd: dirname(file) });
    const queue = ['--queue', `redis://127.0.0.1:${port}`, '-j', '1'];
    await startUntil(/ready/, process.execPath, [bin, 'worker', ...queue], options);
    const words = [bin, 'run', file, '--seed', '1', '--no-shrink', '--keep', 'none', ...queue];
    expect(spawnSync(process.execPath, words, options).stdout).toContain('changed all');
    expect(content()).toEqual(before);
  });

  it("leaves the host's files as they were in every other command that starts it", async () => {
    const { file, args, options, content } = exitingService();
    for (const name of ['HOME', 'PATH']) vi.stubEnv(name, options.env[name]);
    const before = content();
    const seed = [file, '--seed', '1'];
    for (const words of [
      ['run', ...seed, '--no-shrink', '--keep', 'none', '-j', '1'],
      ['replay', ...seed],
      ['shrink', ...seed, '-j', '1'],
      ['explain', ...seed, '-j', '1'],
      ['explore', file, '--no-shrink', '-j', '1'],
      ['hunt', file, '--budget', '1t', '--no-shrink', '-j', '1'],
      ['try', file],
      ['init', '--command', `sh -c 'sh change.sh ${args.join(' ')} && exit 7'`],
    ]) {
      const { stdout, stderr } = await capturedIn({ path: options.cwd }, ...words);
      expect(stdout + stderr, words[0]).toMatch(/changed all|exit code 7/);
      expect(content(), words[0]).toEqual(before);
    }
  });
});

describe.runIf(hasSupervisor()).each([{}, { realTime: true }])('HOME, with %o', (mode) => {
  it('has only the project, the toolchains and what the scenario names', async () => {
    const shown = [
      '.local/lib/package',
      '.m2/repository/library',
      '.manager/shims/tool',
      '.manager/versions/1',
      '.vendor/bin/program',
      'named/file',
      'single/file',
      'tools/linked',
      'work/linked/index.js',
      'work/project/package.json',
    ];
    const hidden = [
      '.aws/credentials',
      '.cache/ordeal/snapshots/image',
      '.config/other/token',
      '.git/config',
      '.local/share/keyring',
      '.m2/settings.xml',
      '.netrc',
      '.vendor/token',
      'single/other',
      'tools/secret',
      'work/other/.env',
    ];
    const home = folderWith(Object.fromEntries([...shown, ...hidden].map((one) => [one, '{}'])));
    fs.symlinkSync('../../tools/linked', `${home}/.vendor/bin/linked`);
    fs.mkdirSync(`${home}/work/project/node_modules/@own`, { recursive: true });
    fs.symlinkSync('../../../linked', `${home}/work/project/node_modules/@own/linked`);
    vi.stubEnv('HOME', home);
    vi.stubEnv('XDG_CACHE_HOME', `${home}/.cache`);
    vi.stubEnv('PATH', `${process.env.PATH}:${home}/.manager/shims:${home}/.vendor/bin`);
    const list = (folder) => `(cd ${folder} && find . -type f | cut -c3- | LC_ALL=C sort | xargs)`;
    const api = {
      command: ['sh', '-c', `${list('$HOME')}; ${list(home)}; mkdir $NEW && ${serve}`],
      cwd: `${home}/work/project`,
      env: {
        FOLDER: `${home}/named`,
        FILE: `--file=${home}/single/file`,
        NEW: `${home}/.config/new`,
      },
      ...mode,
    };
    const { result } = await trial(given({ api }));
    expect(result.processes[0].output).toEqual([
      shown.toSorted().join(' '),
      shown.toSorted().join(' '),
    ]);
  });

  it.skipIf(mode.realTime)('does not show snapshots that are stored elsewhere', async () => {
    const cache = folderWith({ 'ordeal/snapshots/image': '', other: '' }, '/var/tmp');
    vi.stubEnv('XDG_CACHE_HOME', cache);
    const command = ['sh', '-c', `find ${cache} -type f; ${serve}`];
    const { result } = await trial(given({ api: { command, cwd: folderWith({}), ...mode } }));
    expect(result.processes[0].output).toEqual([`${cache}/other`]);
  });
});

describe.runIf(hasSupervisor())("a flow's read", () => {
  const lines = (path) => fs.readFileSync(path, 'utf8').split('\n').filter(Boolean);
  const stale = 'order-0\norder-1\norder-2\norder-3\n';

  async function run(store, readIn, machine = {}, more = {}) {
    const source = `const fs = require('fs');
      fs.rmSync('out', { recursive: true, force: true }); fs.mkdirSync('out', { recursive: true });
      require('http').createServer(async (request, response) => {
        const order = await require('stream/consumers').text(request);
        ${store}; response.end();
      }).listen(8080)`;
    const cwd = folderWith({ 'main.cjs': source, 'out/old': stale, kept: stale });
    const to = { read: (machines) => readIn(cwd, machines) };
    const flows = [flow({ from: { http }, to, id: ({ value }) => value })];
    const api = { command: ['node', 'main.cjs'], cwd, catchUpWithinMs: 2_000, ...machine };
    const { result } = await trial(given({ api }, { expect: flows, ...more }));
    expect(fs.readdirSync(cwd, { recursive: true }).sort()).toEqual([
      'kept',
      'main.cjs',
      'out',
      ...(machine?.hostFiles ? [] : ['out/old']),
    ]);
    return result;
  }
  const appending = (file) => `fs.appendFileSync(${file}, order + '\\n')`;
  const inFolder = (cwd) =>
    fs.readdirSync(`${cwd}/out`).flatMap((name) => lines(`${cwd}/out/${name}`));

  it('sees the files of all instances, and none that they have removed', async () => {
    const store = appending("'out/' + process.env.INSTANCE");
    expect((await run(store, inFolder, { count: 2 })).verdict).toBe('pass');
    const losing = await run(`if (order !== 'order-2') ${store}`, inFolder, { count: 2 });
    expect(losing.violations).toMatchObject([{ about: { id: 'order-2' } }]);
  });

  it.each(['', appending("'kept'"), `fs.writeFileSync('kept', '\\n' + fs.readFileSync('kept'))`])(
    'counts no record from before the trial: %j',
    async (store) => {
      const { verdict, reason } = await run(store, (cwd) => lines(`${cwd}/kept`));
      expect([verdict, reason]).toEqual([
        'inconclusive',
        expect.stringContaining('It had order-1 in a control run'),
      ]);
    },
  );

  it('counts the records that are written with hostFiles only if the scenario accepts that', async () => {
    const file = `${folderWith({})}/orders`;
    const read = () => (fs.existsSync(file) ? lines(file) : []);
    const writing = (more) => run(appending(JSON.stringify(file)), read, { hostFiles: true }, more);
    expect((await writing({ acceptGaps: ['old-records:hostFiles'] })).verdict).toBe('pass');
    expect((await writing()).reason).toContain("acceptGaps: ['old-records:hostFiles']");
  });

  it('counts the records in an old file that the service empties as it starts', async () => {
    const read = (cwd) => (fs.existsSync(`${cwd}/out/old`) ? lines(`${cwd}/out/old`) : []);
    expect((await run(appending("'out/old'"), read)).verdict).toBe('pass');
  });

  it('shows a loss if the service never creates its file', async () => {
    const read = (cwd) => (fs.existsSync(`${cwd}/orders`) ? lines(`${cwd}/orders`) : []);
    expect((await run('', read)).violations).toMatchObject([{ about: { id: 'order-0' } }]);
  });

  it('needs pathOf or sharedFiles for a file of which instances have their own', async () => {
    const [store, two] = [appending("'orders'"), { count: 2 }];
    const plain = (cwd) => (fs.existsSync(`${cwd}/orders`) ? lines(`${cwd}/orders`) : []);
    expect((await run(store, plain, two)).reason).toContain('read each with pathOf()');
    expect((await run(store, plain, two, { sharedFiles: true })).verdict).toBe('pass');
    const each = (_, machines) =>
      Object.values(machines)
        .map((one) => one.pathOf('orders'))
        .flatMap((path) => (fs.existsSync(path) ? lines(path) : []));
    expect((await run(store, each, two)).verdict).toBe('pass');
  });

  it('is told to use pathOf if it reads with another program', async () => {
    const cat = (path) =>
      String(spawnSync('cat', [path]).stdout)
        .split('\n')
        .filter(Boolean);
    const store = appending("'orders'");
    expect(await run(store, (cwd) => cat(`${cwd}/orders`))).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('api.pathOf('),
    });
    expect((await run(store, (_, { api }) => cat(api.pathOf('orders')))).verdict).toBe('pass');
  });
});

it.runIf(hasSupervisor())('counts no old line that a service writes back to its file', async () => {
  const source = `const fs = require('fs'), all = [fs.readFileSync('out')];
    require('http').createServer(async (request, response) => {
      const order = await require('stream/consumers').text(request);
      if (order !== 'order-0') all.push(order + '\\n');
      fs.writeFileSync('out', all.join('')); response.end();
    }).listen(8080)`;
  const cwd = folderWith({ 'main.cjs': source, out: 'order-0\n' });
  const flows = [flow({ from: { http }, to: { file: 'out' }, id: ({ value }) => value })];
  const api = { command: ['node', 'main.cjs'], cwd };
  const { result } = await trial(given({ api }, { expect: flows }));
  expect(result.reason).toContain('It had order-0 in a control run');
  const onHost = await trial(given({ api: { ...api, hostFiles: true } }, { expect: flows }));
  // No write to a file of the host is recorded, so that trial cannot show a loss.
  expect(onHost.result).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining('Remove hostFiles'),
  });
});

describe.runIf(hasSupervisor())('an old line that no control can show', () => {
  /** The service drops order-0, and writes its old file again after each `size` requests. */
  async function reasonOf(size, machines) {
    const source = `const fs = require('fs'), all = [fs.readFileSync('out')]; let count = 0;
      require('http').createServer(async (request, response) => {
        const order = await require('stream/consumers').text(request);
        if (order !== 'order-0') all.push(order + '\\n');
        if (++count % ${size} === 0) fs.writeFileSync('out', all.join(''));
        response.end();
      }).listen(8080)`;
    const cwd = folderWith({ 'main.cjs': source, out: 'order-0\n' });
    const flows = [flow({ from: { http }, to: { file: 'out' }, id: ({ value }) => value })];
    const api = { command: ['node', 'main.cjs'], cwd, catchUpWithinMs: 2_000 };
    return (await trial(given({ api, ...machines }, { expect: flows }))).result.reason;
  }

  it('is a gap if the service writes only whole batches', async () => {
    expect(await reasonOf(4)).toContain("acceptGaps: ['old-records:out']");
  });

  it('is a gap if another machine has hostFiles', async () => {
    const idle = { command: ['sleep', '100000'], mayIdle: true, hostFiles: true };
    expect(await reasonOf(1, { idle })).toContain("acceptGaps: ['old-records:hostFiles']");
  });
});

describe.runIf(hasSupervisor())("a flow's read of a SQLite file", () => {
  const orders = [0, 1, 2, 3].map((n) => `order-${n}`);
  const idsIn = (path) => {
    using database = new DatabaseSync(path);
    const rows = database.prepare('select id from orders').all();
    return rows.map(({ id }) => id);
  };
  const byPathOf = (_, { api }) => idsIn(api.pathOf('data/orders.db'));

  /** `old` are the rows that the project has, in a journal that SQLite merges when it opens it. */
  async function run(old, readIn, stores) {
    const source = `require('http').createServer(async (request, response) => {
        const order = await require('stream/consumers').text(request);
        if (${stores}) {
          using db = new (require('node:sqlite').DatabaseSync)('data/orders.db');
          db.exec('create table if not exists orders (id text)');
          db.prepare('insert into orders values (?)').run(order);
        }
        response.end();
      }).listen(8080)`;
    const cwd = folderWith({ 'main.cjs': source, 'data/.gitkeep': '' });
    if (old !== null) {
      const made = folderWith({});
      using database = new DatabaseSync(`${made}/orders.db`);
      database.exec('pragma journal_mode = wal; create table orders (id text)');
      for (const id of old) database.prepare('insert into orders values (?)').run(id);
      fs.cpSync(made, `${cwd}/data`, { recursive: true });
    }
    const before = contentOf(cwd);
    const to = { read: (machines) => readIn(cwd, machines) };
    const id = ({ value }) => (value === 'fixture' ? null : value);
    const api = { command: ['node', 'main.cjs'], cwd, catchUpWithinMs: 2_000 };
    const flows = [flow({ from: { http }, to, id })];
    const { result } = await trial(given({ api }, { expect: flows, complete: true }));
    return { ...result, isHostUnchanged: isDeepStrictEqual(contentOf(cwd), before) };
  }

  it.each([
    ['through pathOf', byPathOf],
    ['through pathOf of its folder', (_, { api }) => idsIn(`${api.pathOf('data')}/orders.db`)],
    ["at the host's path", (cwd, { api }) => api.scratch && idsIn(`${cwd}/data/orders.db`)],
  ])('counts no old row that it finds %s', async (where, readIn) => {
    const { verdict, reason, isHostUnchanged } = await run(orders, readIn, false);
    expect([verdict, reason]).toEqual([
      'inconclusive',
      expect.stringContaining('It had order-1 in a control run'),
    ]);
    if (where.includes('pathOf')) expect(isHostUnchanged).toBe(true);
  });

  it.each([
    ['old rows', orders, false],
    ['only a fixture', ['fixture'], true],
  ])("is told to use pathOf if it finds %s at the host's path", async (_, old, stores) => {
    // A look-up of a machine or of a folder does not show it the trial's database.
    const read = (cwd, { api }) => api && fs.existsSync(cwd) && idsIn(`${cwd}/data/orders.db`);
    expect(await run(old, read, stores)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('api.pathOf('),
      violations: [],
    });
  });

  it.each([
    ['a new file', null],
    ['a fixture', ['fixture']],
  ])('passes a correct service and fails a losing one, with %s', async (_, old) => {
    const correct = await run(old, byPathOf, true);
    expect(correct, correct.reason).toMatchObject({ verdict: 'pass', isHostUnchanged: true });
    const losing = await run(old, byPathOf, "order !== 'order-2'");
    expect(losing.violations).toMatchObject([{ about: { id: 'order-2' } }]);
  });
});
