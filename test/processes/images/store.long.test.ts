import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, vi } from 'vitest';
import { clearProjectCaches } from '../../../src/base/project-cache.ts';
import { ImageError } from '../../../src/processes/images/image.ts';
import { openImage, settingsOfImage } from '../../../src/processes/images/store/open-image.ts';
import { findTool } from '../../../src/processes/launch.ts';
import { createdTime, type Entry, entriesOf, type ImageDraft, tarOf } from './kit.ts';
import { openElsewhere, place, treeOf } from './store-kit.ts';

const has = (name: string) => findTool(name) !== undefined || process.env.CI === 'true';
const isRoot = process.getuid?.() === 0;
const small = (content: string): ImageDraft => ({ layers: [[{ path: 'file', content }]] });

const repeated = [{ path: 'implied/file', content: 'twice' }];
const sample: ImageDraft = {
  name: 'example.test/sample:1',
  layers: [
    [
      { path: 'data/', uid: 999, gid: 70_000, mode: 0o700 },
      { path: 'data/read-only', content: 'r', uid: 999, mode: 0o400 },
      { path: 'dev/null', type: 'CharacterDevice' },
      { path: 'etc/hosts', content: 'of the build' },
      { path: 'gone', content: 'x' },
      { path: 'opaque/old', content: 'x' },
      { path: 'pipe', type: 'FIFO' },
      { path: 'sealed/', mode: 0o555 },
      { path: 'sealed/su', content: 's', gid: 5, mode: 0o6755, mtime: 1234 },
      { path: 'sealed/twin', hardLink: 'sealed/su', gid: 5, mode: 0o6755, mtime: 1234 },
      { path: 'tmp/', mode: 0o1777 },
      { path: 'run', link: '/var/run' },
      { path: 'ü up', link: '../../up' },
    ],
    repeated,
    [{ path: '.wh.gone' }, { path: 'opaque/.wh..wh..opq' }, { path: 'opaque/new', content: 'n' }],
    repeated,
  ],
  config: {
    Entrypoint: ['entry'],
    Cmd: ['serve'],
    Env: ['A=b=c', 'EMPTY='],
    User: 'app:app',
    WorkingDir: '/work',
    StopSignal: 'SIGINT',
    Healthcheck: { Test: ['CMD-SHELL', 'ask || exit 1'] },
    ExposedPorts: { '8080/tcp': {}, '53/udp': {}, '900': {} },
    Volumes: { '/data': {} },
  },
};
const settings = {
  entrypoint: ['entry'],
  command: ['serve'],
  env: { A: 'b=c', EMPTY: '' },
  user: 'app:app',
  workdir: '/work',
  stopSignal: 'SIGINT',
  volumes: ['/data'],
  healthCheck: ['/bin/sh', '-c', 'ask || exit 1'],
  ports: [900, 8080],
};
const tree = `. drwxr-xr-x 0:0 1700000000.0
data drwx------ 999:70000 1600000000.0
data/read-only -r-------- 999:0 1600000000.0 1 r
dev drwxr-xr-x 0:0 1700000000.0
etc drwxr-xr-x 0:0 1700000000.0
etc/hostname -rw-r--r-- 0:0 1700000000.0 1
etc/hosts -rw-r--r-- 0:0 1700000000.0 1
etc/mtab lrwxrwxrwx 0:0 1700000000.0 /proc/mounts
etc/resolv.conf -rw-r--r-- 0:0 1700000000.0 1
implied drwxr-xr-x 0:0 1700000000.0
implied/file -rw-r--r-- 0:0 1600000000.0 1 twice
opaque drwxr-xr-x 0:0 1700000000.0
opaque/new -rw-r--r-- 0:0 1600000000.0 1 n
pipe prw-r--r-- 0:0 1600000000.0
proc dr-xr-xr-x 0:0 1700000000.0
run lrwxrwxrwx 0:0 1600000000.0 /var/run
sealed dr-xr-xr-x 0:0 1600000000.0
sealed/su -rwsr-sr-x 0:5 1234.0 2 s
sealed/twin -rwsr-sr-x 0:5 1234.0 2 s
sys dr-xr-xr-x 0:0 1700000000.0
tmp drwxrwxrwt 0:0 1600000000.0
ü up lrwxrwxrwx 0:0 1600000000.0 ../../up`.split('\n');

function errorOf(reference: string) {
  try {
    openImage(reference, '/');
  } catch (error) {
    expect(error).toBeInstanceOf(ImageError);
    return (error as Error).message;
  }
  return 'no error';
}

/** Each tries to change `outside/secret`, or to add a file beside it. */
const escapes = (outside: string): Entry[][] => [
  [{ path: `${'../'.repeat(12)}${outside}/new`, content: 'x' }],
  [{ path: `${outside}/new`, content: 'x' }],
  [
    { path: 'door', link: outside },
    { path: 'door/new', content: 'x' },
  ],
  [
    { path: 'door', link: outside },
    { path: 'door/new', link: 'x' },
  ],
  [
    { path: 'door', link: `${outside}/secret` },
    { path: 'door', content: 'x', mode: 0o777 },
  ],
  [
    { path: 'door', link: outside },
    { path: 'twin', hardLink: 'door/secret' },
  ],
  [
    { path: 'door', link: `${outside}/secret` },
    { path: 'twin', hardLink: 'door' },
  ],
  [{ path: 'twin', hardLink: `${'../'.repeat(12)}${outside}/secret` }],
  [
    { path: 'etc', link: outside },
    { path: 'dev', link: outside },
  ],
  [{ path: 'etc/hosts', link: `${outside}/secret` }],
];

/** Returns a function that checks that nothing has touched the folder. */
function watch(outside: string) {
  fs.writeFileSync(`${outside}/secret`, 'secret');
  const state = () => [outside, `${outside}/secret`].map((one) => fs.statSync(one).ctimeMs);
  const before = state();
  return () => expect(state()).toEqual(before);
}

describe.runIf(has('umoci'))('an archive', () => {
  it.each([
    ['oci', 'a.tar'],
    ['oci-folder', 'a:b'],
    ['docker', 'a.tar.gz'],
    ['old-docker', 'a.tar'],
    ['old-docker', 'a.tgz'],
  ] as const)('in the format %s, named %s, gives its files and settings', (format, name) => {
    const { at, archive } = place('umoci');
    const { id, path } = archive(name, sample, format);
    expect(settingsOfImage(`./${name}`, at('.'))).toEqual(settings);
    expect(fs.readdirSync(at('cache'))).toEqual([]);
    const image = openImage(pathToFileURL(path), '/');
    expect(image).toMatchObject({ id, settings });
    expect(treeOf(image)).toEqual(tree);
    expect(fs.statSync(dirname(image.root)).mode & 0o777).toBe(0o700);
  });

  it('gives an ordinary user with a strict umask the same files', async () => {
    const { path } = place('umoci').archive('a.tar', sample);
    expect(treeOf(await openElsewhere(path, { AS_USER: '1' }).end())).toEqual(tree);
  });

  it('with several platforms gives linux/amd64, if that decides', () => {
    const { archive } = place('umoci');
    const arm = { ...small('arm'), platform: 'linux/arm64' };
    const { root } = openImage(archive('a.tar', [arm, small('amd')]).path, '/');
    expect(fs.readFileSync(`${root}/file`, 'utf8')).toBe('amd');
    expect(errorOf(archive('b.tar', arm).path)).toMatch(/is for linux.arm64.*--platform linux.amd/);
    expect(errorOf(archive('c.tar', [small('1'), small('2')], 'docker').path)).toMatch(
      'holds 2 images for linux/amd64: save only one',
    );
  });

  it('that is missing, damaged or no image gets an error with a remedy', () => {
    const { at, cached } = place('umoci');
    const errorFor = (bytes: Uint8Array) => {
      fs.writeFileSync(at('a.tar'), bytes);
      return errorOf(at('a.tar'));
    };
    expect(errorOf(at('a.tar'))).toMatch('does not exist: correct the path');
    expect(settingsOfImage(at('a.tar'), '/')).toBeUndefined();
    expect(errorFor(tarOf([{ path: 'bin/sh' }]))).toMatch('write it with `docker save`');
    const damaged = /is damaged .*: build, pull or save it again$/;
    for (const bytes of ['', 'text', '\x1f\x8b'.repeat(600)])
      expect(errorFor(Buffer.from(bytes, 'latin1'))).toMatch(damaged);
    for (const format of ['oci', 'docker', 'old-docker'] as const) {
      const { entries } = entriesOf([small('content')], format);
      for (const end of [700, -1024])
        expect(errorFor(tarOf(entries).subarray(0, end))).toMatch(damaged);
      expect(errorFor(tarOf(entries.slice(1)))).toMatch(/the layer .* is missing/);
      for (const { content } of entries.slice(0, 2)) {
        const bytes = content as Buffer;
        const position = bytes.includes('content') ? bytes.indexOf('content') : 15;
        bytes[position]! ^= 1;
        expect(errorFor(tarOf(entries))).toMatch(damaged);
        bytes[position]! ^= 1;
      }
    }
    expect(cached()).toEqual([]);
  });

  it('reaches nothing outside its folder, by its layers or by its own entries', () => {
    const { at, archive } = place('umoci');
    const check = watch(at('outside'));
    for (const [n, entries] of escapes(at('outside')).entries()) {
      errorOf(archive('a.tar', { layers: [entries] }).path);
      errorOf(archive('a.tar', { layers: entries.map((one) => [one]) }).path);
      fs.writeFileSync(
        at('a.tar'),
        tarOf([...entries, ...entriesOf([small(`${n}`)], 'oci').entries]),
      );
      expect(errorOf(at('a.tar'))).toBe('no error');
      check();
    }
    const [layer, ...rest] = entriesOf([small('linked')], 'old-docker').entries;
    fs.writeFileSync(at('layer.tar'), layer!.content!);
    fs.writeFileSync(at('a.tar'), tarOf([{ path: layer!.path, link: at('layer.tar') }, ...rest]));
    expect(errorOf(at('a.tar'))).toMatch(/the layer .* is missing/);
  });
});

describe.runIf(has('podman') && isRoot)('Podman', () => {
  it('gives the same image by name, and keeps no container or volume', () => {
    const { archive, podman } = place('podman');
    const { id, path } = archive('a.tar', sample, 'old-docker');
    expect(settingsOfImage(sample.name!, '/')).toBeUndefined();
    podman('load', '--input', path);
    expect(settingsOfImage(sample.name!, '/')).toEqual(settings);
    const image = openImage(sample.name!, '/');
    expect(image).toMatchObject({ id, settings });
    expect(treeOf(image)).toEqual(tree);
    expect(podman('ps', '--all', '--quiet') + podman('volume', 'ls', '--quiet')).toBe('');
  });

  it('unpacks an archive where umoci is missing, and keeps no image', () => {
    const { archive, podman } = place('podman');
    const { id, path } = archive('a.tar', sample);
    const image = openImage(path, '/');
    expect(image).toMatchObject({ id, settings });
    expect(treeOf(image)).toEqual(tree);
    expect(podman('images', '--all', '--quiet')).toBe('');
  });

  it('keeps an image that the user has loaded since a process was killed', async () => {
    const { archive, podman, script } = place();
    script('podman', `test $1 = export && kill -9 $PPID || exec podman "$@"`);
    const { id, path } = archive('a.tar', sample, 'old-docker');
    await openElsewhere(path).exit;
    script('podman', `exec podman "$@"`);
    podman('load', '--input', path);
    openImage(path, '/');
    expect(podman('images', '--quiet', '--no-trunc') + podman('ps', '--all', '--quiet')).toBe(
      `${id}\n`,
    );
  });
});

describe.runIf(process.platform === 'linux')('a mock of Docker', () => {
  const added = ['.dockerenv', 'dev/', 'dev/console', 'dev/shm/', 'etc/', 'etc/hosts', 'proc/'];

  it('pulls a missing name, and its additions to the export are removed', async () => {
    const { mockDocker } = place();
    const [first] = sample.layers as [Entry[]];
    const exported: Entry[] = [
      ...added.map((path) => ({ path, mtime: createdTime + 5 })),
      ...first.filter(({ path }) => !/^(gone|opaque|etc)/.test(path)),
      ...['implied/', 'opaque/'].map((path) => ({ path, mtime: createdTime + 5 })),
      ...repeated,
      { path: 'opaque/new', content: 'n' },
    ];
    const calls = mockDocker(exported, {
      Config: sample.config,
      Created: '2023-11-14T22:13:20.5Z',
    });
    expect(settingsOfImage('app:1', '/')).toBeUndefined();
    expect(calls()).toEqual(['image inspect -- app:1']);
    const image = await openElsewhere('app:1', { AS_USER: '1' }).end();
    expect(image.settings).toEqual(settings);
    expect(treeOf(image)).toEqual(tree);
    expect(image.stderr).toMatch(/^Pulling app:1 with docker\nPull complete\nUnpacking app:1 /);
    expect(calls()).toContain('pull --platform linux/amd64 -- app:1');
    expect(calls().slice(-3).join('\n')).toMatch(
      /^create --name (\S+) .* sha256:a+\nexport \1\nrm --force --volumes \1$/,
    );
  });

  it('is asked about a name once, until an edit in watch mode', () => {
    const calls = place().mockDocker([{ path: 'file' }]);
    const [image, count] = [openImage('once', '/'), calls().length];
    expect(openImage('once', '/')).toEqual(image);
    expect(calls()).toHaveLength(count);
    clearProjectCaches();
    openImage('once', '/');
    expect(calls()).toHaveLength(count + 1);
  });

  it('gets no option for a name, and each of its failures has a remedy', () => {
    const { mockDocker, archive, at } = place();
    expect(errorOf('app')).toMatch("give an archive's path, or install Docker or Podman");
    expect(errorOf(archive('a.tar', sample).path)).toMatch('install umoci');
    const calls = mockDocker([], {}, 'info) echo "no \x1b[2Jdaemon" >&2; exit 1 ;;');
    for (const name of ['--help', '', 'a b', 'https://example.test/a.tar'])
      expect(errorOf(name)).toMatch('is neither the name of an image nor a path');
    expect(calls()).toEqual(['']);
    expect(errorOf('app')).toMatch('docker (no daemon) did not work: start it');
    mockDocker([], {}, 'pull) exit 1 ;;');
    expect(errorOf('app')).toMatch('docker could not find or pull app: build it');
    mockDocker([], { Os: 'windows' });
    expect(errorOf('app')).toMatch('app is for windows/amd64');
    mockDocker([], {}, 'export) echo "no space left on device" >&2; exit 1 ;;');
    expect(errorOf('app')).toMatch(/does not fit on the disk .* set XDG_CACHE_HOME/);
    expect(calls().at(-1)).toMatch(/^rm --force --volumes /);
    mockDocker([{ path: 'file' }]);
    fs.truncateSync(at('exported'), 512);
    expect(errorOf('app')).toMatch('is truncated');
  });

  it('exports nothing that reaches outside its folder', () => {
    const { at, mockDocker } = place();
    const check = watch(at('outside'));
    for (const [n, entries] of escapes(at('outside')).entries()) {
      const calls = mockDocker(entries, { Id: `${n}`.repeat(64) });
      errorOf(`escape-${n}`);
      expect(calls().at(-2)).toMatch(/^export /);
      check();
    }
  });

  it('loses the container and the draft of a killed process at the next unpacking', async () => {
    const { mockDocker, cached } = place();
    const calls = mockDocker([], {}, 'export) kill -9 $PPID ;;');
    await openElsewhere('killed').exit;
    const container = calls().at(-1)!.split(' ')[1];
    expect(cached()).toEqual([expect.stringMatching(/^draft-/)]);
    mockDocker([{ path: 'file' }]);
    openImage('killed', '/');
    expect(calls()).toContain(`rm --force --volumes ${container}`);
    expect(cached()).toEqual(['a'.repeat(64)]);
  });
});

describe.runIf(has('umoci'))('the cache', () => {
  it('unpacks an image once for several processes and paths', async () => {
    const { archive } = place('umoci');
    const paths = [archive('a.tar', sample).path, archive('b.tar', sample, 'docker').path];
    const images = await Promise.all([...paths, ...paths].map((one) => openElsewhere(one).end()));
    expect(new Set(images.map(({ root }) => root)).size).toBe(1);
    expect(images.filter(({ stderr }) => stderr.includes('Unpacking'))).toHaveLength(1);
  });

  it('reads an archive again only when it has changed', () => {
    const { archive } = place('umoci');
    const { path, id } = archive('a.tar', small('x'.repeat(2 ** 22)), 'docker');
    const bytesRead = () => Number(/\d+/.exec(fs.readFileSync('/proc/self/io', 'utf8')));
    openImage(path, '/');
    const before = bytesRead();
    expect(openImage(path, '/').id).toBe(id);
    expect(bytesRead() - before).toBeLessThan(2 ** 20);
    const changed = archive('a.tar', small('y'.repeat(2 ** 22)), 'docker');
    expect(openImage(path, '/').id).toBe(changed.id);
  });

  it('evicts the least recently used image that no process uses', async () => {
    const { archive, cached } = place('umoci');
    const [a, b, c, d] = [...'abcd'].map((name) => {
      const file = { path: 'sealed/file', content: name.repeat(1e6), mode: 0 };
      return archive(`${name}.tar`, { layers: [[{ path: 'sealed/', mode: 0 }, file]] });
    });
    const env = { AS_USER: '1', ORDEAL_IMAGE_CACHE_GB: '0.0035' };
    const holder = openElsewhere(a!.path, env);
    await holder.image;
    for (const one of [b, c, b, d]) await openElsewhere(one!.path, env).end();
    expect(cached().sort()).toEqual([a, b, d].map((one) => one!.id.slice(7)).sort());
    holder.child.kill('SIGKILL');
    await holder.exit;
    await openElsewhere(c!.path, env).end();
    expect(cached().sort()).toEqual([b, c, d].map((one) => one!.id.slice(7)).sort());
  });

  it('rejects a limit that is no number', () => {
    const { path } = place('umoci').archive('a.tar', sample);
    vi.stubEnv('ORDEAL_IMAGE_CACHE_GB', '5GB');
    expect(errorOf(path)).toBe('ORDEAL_IMAGE_CACHE_GB is "5GB": set it to a number, such as 20');
  });

  it('unpacks an image again after a restore that has lost the owners', async () => {
    const { archive, at } = place('umoci');
    const { path } = archive('a.tar', sample);
    await openElsewhere(path).end();
    fs.renameSync(at('cache'), at('saved'));
    expect(spawnSync('/bin/cp', ['-rp', at('saved'), at('cache')]).status).toBe(0);
    expect(treeOf(openImage(path, '/'))).toEqual(tree);
  });

  it('refuses a file system that cannot store owners', async () => {
    const { archive, script, at } = place('umoci');
    script('refusing', 'echo "Operation not supported" >&2; exit 1');
    const env = { ORDEAL_SUPERVISOR: at('bin/refusing') };
    const { error } = await openElsewhere(archive('a.tar', sample).path, env).end();
    expect(error).toMatch(/cannot store the owners .* with extended attributes/);
  });

  it("is in the temporary folder if the user's cannot be written", () => {
    const { archive, at } = place('umoci');
    const { path } = archive('a.tar', sample);
    vi.stubEnv('XDG_CACHE_HOME', path);
    vi.stubEnv('TMPDIR', at('outside'));
    expect(openImage(path, '/').root).toContain(at(`outside/ordeal-images-${process.getuid!()}/`));
  });
});
