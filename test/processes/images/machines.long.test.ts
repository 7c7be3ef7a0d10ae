import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { machine } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { findTool } from '../../../src/processes/launch.ts';
import { programEntries } from './kit.ts';
import {
  busybox,
  canRunImages,
  folderWith,
  imageOf,
  run,
  serving,
  useOwnFolder,
} from './machine-kit.ts';

useOwnFolder();

const fault = (kind, atMs = 1_000) => ({ kind, target: 'app', atMs, durationMs: 100 });

describe.runIf(canRunImages())('a machine from an image', () => {
  const entry = {
    path: 'entry',
    mode: 0o755,
    content: '#!/sbin/sh\necho "$* in $PWD, $A $B, $HOME, $(id)"; exec httpd -f -p 80\n',
  };
  const config = {
    Entrypoint: ['/entry', 'first'],
    Cmd: ['second'],
    Env: ['A=a', 'B=b'],
    User: 'db',
    WorkingDir: '/www',
  };

  it.each([
    [{}, 'first second in /www, a b, /data, uid=70(db) gid=71(db) groups=71(db),72(ssl)'],
    [{ command: ['own'], args: ['more'], env: { B: 'c' } }, 'first own more in /www, a c,'],
    [{ entrypoint: ['/entry', 'only'], workdir: '/new/folder' }, 'only in /new/folder,'],
    [{ user: '1234:ssl' }, ', /, uid=1234 gid=72(ssl) groups=72(ssl)'],
  ])("has the image's settings, unless it replaces them: %o", async (fields, line) => {
    const { result, output } = await run({ app: { image: busybox(config, [entry]), ...fields } });
    expect(output.app).toEqual([expect.stringContaining(line)]);
    expect(result.toolchain).toMatchObject({ files: {}, userId: 0, variables: {} });
    expect(result.toolchain.ownFiles['the image of app']).toMatch(/^sha256:/);
  });

  it('has the folders of its volumes, and keeps their files through a restart', async () => {
    const command = serving('echo $(ls /data /www/more); touch /data/a /www/more/b');
    const app = { image: busybox({ Volumes: { '/data': {} } }), volumes: ['/www/more'], command };
    const { output } = await run({ app }, [fault('restart')]);
    expect(output.app).toEqual(['/data: /www/more:', '/data: a /www/more: b']);
  });

  it('takes no text of the image for a placeholder', async () => {
    const image = busybox({ Cmd: serving('echo $A {{port}}'), Env: ['A={{name}} {{address}}'] });
    expect((await run({ app: { image } })).output.app).toEqual(['{{name}} {{address}} {{port}}']);
  });

  it('creates no mount point on the host through /proc', async () => {
    const outside = folderWith();
    const away = { path: 'away', link: `/proc/self/root${outside}` };
    const Volumes = { '/away/linked': {}, [`${away.link}/named`]: {}, '/dev/shm': {} };
    const image = busybox({ Volumes, Cmd: serving('echo up') }, [away]);
    expect((await run({ app: { image } })).output.app).toEqual(['up']);
    expect(fs.readdirSync(outside)).toEqual([]);
    const mounts = { '/away/mounted': folderWith() };
    await expect(run({ app: { image, mounts } })).rejects.toThrow(
      /app.image: its links lead \/away\/mounted to \/proc/,
    );
    const linkedEtc = imageOf([...programEntries(findTool('busybox')), { ...away, path: 'etc' }], {
      Cmd: [findTool('busybox')],
    });
    await expect(run({ app: { image: linkedEtc } })).rejects.toThrow(
      /its links lead \/etc\/hosts to \/proc/,
    );
    expect(fs.readdirSync(outside)).toEqual([]);
  });

  it.each([
    ['80', 'pass'],
    ['127.0.0.1:80', 'inconclusive'],
  ])('that listens on %s gets the verdict %s under an HTTP load', async (address, verdict) => {
    const app = { image: busybox({ Cmd: serving(':', address) }), mayIdle: false };
    const load = [{ http: 'http://app:80/', request: () => ({ method: 'GET' }) }];
    const { result } = await run({ app }, [], { load });
    expect(result.verdict, result.reason).toBe(verdict);
    if (verdict !== 'pass') expect(result.reason).toContain('other than loopback');
  });

  it('runs a program with the set-user-id bit as its owner', async () => {
    const id = programEntries('/usr/bin/id').map((one, at) =>
      at ? one : { ...one, uid: 5, mode: 0o4755 },
    );
    const app = { image: busybox({ User: 'db' }, id), command: serving('/usr/bin/id -u; id -u') };
    expect((await run({ app })).output.app).toEqual(['5', '70']);
  });

  it("is stopped with the image's signal", async () => {
    const script = 'trap "echo USR1; exit" USR1; trap "" TERM; httpd -p 80; sleep 1000 & wait';
    const image = busybox({ Cmd: ['sh', '-c', script], StopSignal: 'SIGUSR1' });
    const { result, output } = await run({ app: { image } }, [fault('restart')]);
    expect(result.violations).toEqual([]);
    expect(output.app).toEqual(['USR1', 'USR1']);
  });

  it('keeps the owners of files through a crash, and restores them at a power loss', async () => {
    const image = busybox({}, [
      { path: 'data/', uid: 5, gid: 6 },
      { path: 'data/old', content: 'x', uid: 7, gid: 8, mode: 0o400 },
    ]);
    const script = `echo $(stat -c %n=%u:%g /data /data/*)
      test -e /data/new || { chown db:db /data; su db -c 'touch /data/new'; sync; rm /data/old; }`;
    const app = { image, command: serving(script) };
    const crashed = await run({ app }, [fault('crash')]);
    expect(crashed.output.app).toEqual(['/data=5:6 /data/old=7:8', '/data=70:71 /data/new=70:71']);
    const outcomes = new Set();
    for (const atMs of [500, 600, 700, 800])
      outcomes.add(
        (await run({ app }, [fault('power-loss', atMs)], { name: `loss-${atMs}` })).output.app[1],
      );
    expect(outcomes).toContain('/data=70:71 /data/new=70:71 /data/old=7:8');
  });

  it('never writes to the host or to the image, also through links and mounts', async () => {
    const [cwd, outside] = [folderWith({ 'folder/file': 'host\n', large: '' }), folderWith()];
    fs.truncateSync(join(cwd, 'large'), 20 << 20);
    const links = ['away', 'ordeal', 'dev'].map((path) => ({ path, link: outside }));
    const script = `cat /away/folder/file /www/index.html; ls ${outside}
      for path in /away/folder/file /away/large /www/index.html /away/new; do echo x >$path; done`;
    const app = {
      image: busybox({}, links),
      cwd,
      command: serving(script),
      mounts: { '/away/folder': 'folder', '/away/large': 'large' },
      count: 2,
    };
    const { output } = await run({ app });
    for (const lines of [output.app1, output.app2])
      expect(lines).toEqual(['host', 'hello', 'folder', 'large']);
    expect(fs.readdirSync(outside)).toEqual([]);
    expect(fs.readFileSync(join(cwd, 'folder/file'), 'utf8')).toBe('host\n');
    expect(fs.statSync(join(cwd, 'large')).size).toBe(20 << 20);
  });

  it.each([
    ['glibc', 'cc', []],
    ['static musl', 'musl-gcc', ['-static']],
    ['dynamic musl', 'musl-gcc', []],
  ])('has the ids of Linux, without a shell: %s', async (_, compiler, flags) => {
    const folder = folderWith();
    const [program, source] = [join(folder, 'ids'), join(import.meta.dirname, 'ids.c')];
    execFileSync(findTool(compiler), [
      '-D_GNU_SOURCE',
      '-pthread',
      ...flags,
      '-o',
      program,
      source,
    ]);
    const loader = `/lib/ld-musl-${machine()}.so.1`;
    const files =
      compiler === 'cc'
        ? programEntries(program)
        : [program, loader].map((source) => ({ path: source.slice(1), source }));
    const image = imageOf(files, { Cmd: [program] });
    const { output } = await run({
      ids: { image, setUp: true },
      app: { image: busybox({ Cmd: serving() }) },
    });
    expect(output.ids).toHaveLength(17);
    expect(output.ids).toContain('setuid(0): errno 1, users 999 999 999, groups 8 8 8, file 999:6');
    expect(output.ids).toContain('child: 999, peer 999:8, 1 other group');
    if (process.getuid() !== 0) return;
    fs.chmodSync(folder, 0o777);
    const native = execFileSync(program, { cwd: folder, encoding: 'utf8' });
    expect(output.ids).toEqual(native.trimEnd().split('\n'));
  });

  it.each([
    [{ image: './none.tar' }, /machines.app.image: .*none.tar does not exist/],
    [{}, /machines.app.command: the image has no command or entry point/],
    [{ command: ['bash'] }, /machines.app.command: the image has no program "bash"/],
    [{ command: ['sh'], healthCheck: ['curl'] }, /healthCheck: the image has no program "curl"/],
    [{ command: ['sh'], user: 'nobody' }, /machines.app.user: .*\/etc\/passwd has no "nobody"/],
    [{ command: ['sh'], cwd: '/www/x' }, /machines.app.cwd: .* use workdir/],
    [
      { command: ['sh'], mounts: { '/x': '/dev/null' } },
      /mounts: \/dev\/null is no file or folder/,
    ],
    [{ command: ['sh'], mounts: { '/www': '/etc/passwd' } }, /mounts: only one of .* is a folder/],
    [{ command: ['sh'], workdir: '/loop' }, /its links at \/loop form a loop/],
    [{ command: ['sh'], realTime: true }, /realTime: an image runs on the virtual clock/],
    [{ command: ['sh'], stopSignal: 'SIGNONE' }, /stopSignal: expected a signal/],
  ])('is rejected with the field and the remedy: %o', async (fields, message) => {
    const image = busybox({}, [{ path: 'loop', link: '/loop' }]);
    await expect(run({ app: { image, ...fields } })).rejects.toThrow(message);
  });

  it('never falls back to real time', async () => {
    const machines = { app: { image: busybox({ Cmd: serving() }) } };
    const load = [{ http: 'http://app/', request: () => ({ body: String(Date.now()) }) }];
    await expect(run(machines, [], { load })).rejects.toThrow(
      /the scenario's own code calls Date.now at .* parameters$/,
    );
    vi.stubEnv('ORDEAL_REAL_TIME', '1');
    await expect(run(machines)).rejects.toThrow(/virtual clock, but ORDEAL_REAL_TIME is set/);
    vi.stubEnv('ORDEAL_REAL_TIME', '');
  });
});
