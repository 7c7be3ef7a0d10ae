/** A folder with a cache, a PATH and engines of its own, for the tests of the image store. */

import { execFileSync, spawn } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { onTestFinished, vi } from 'vitest';
import type { Image } from '../../../src/processes/images/image.ts';
import { removeTree } from '../../../src/processes/images/store/tree.ts';
import { findTool } from '../../../src/processes/launch.ts';
import { supervisorPath } from '../../../src/processes/virtual/executable.ts';
import { type Entry, type Format, type ImageDraft, tarOf, writeImage } from './kit.ts';

const hostPath = process.env.PATH;
const store = join(import.meta.dirname, '../../../dist/src/processes/images/store/open-image.js');

/** Node cannot read extended attributes. */
const lister = `
import os, stat, sys
os.chdir(sys.argv[1])
paths = ['.'] + [os.path.join(at, n)[2:] for at, a, b in os.walk('.') for n in a + b]
for path in sorted(paths):
    s, ids = os.lstat(path), {8: 0, 16: 0}
    names = os.listxattr(path, follow_symlinks=False)
    data = iter(os.getxattr(path, names[0]) if names == ['user.rootlesscontainers'] else b'')
    for field in data:
        for shift in range(0, 35, 7):
            ids[field] |= ((byte := next(data)) & 127) << shift
            if byte < 128: break
    owner = ':'.join(str(one % 0xffffffff) for one in ids.values())
    rest = os.readlink(path) if stat.S_ISLNK(s.st_mode) else ''
    if stat.S_ISREG(s.st_mode): rest = f'{s.st_nlink} {open(path).read()}'
    assert s.st_uid == os.stat('..').st_uid
    print(f'{path} {stat.filemode(s.st_mode)} {owner} {s.st_mtime:.1f} {rest}'.strip())
`;

/** For each file: its path, mode, owner and time, and its target or its links and content. */
export const treeOf = ({ root }: Image) =>
  execFileSync('/usr/bin/python3', ['-c', lister, root], { encoding: 'utf8' }).trim().split('\n');

/** Only those programs are on the PATH, besides the basic ones. */
export function place(...programs: string[]) {
  const folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'store-')));
  const at = (name: string) => join(folder, name);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    removeTree(folder);
  });
  for (const name of ['bin', 'cache', 'outside']) fs.mkdirSync(at(name));
  for (const name of ['.', 'cache', 'outside']) fs.chmodSync(at(name), 0o777);
  fs.copyFileSync(supervisorPath(), at('supervisor'));
  const script = (name: string, body: string) =>
    fs.writeFileSync(at(`bin/${name}`), `#!/bin/sh\nPATH='${hostPath}'; cd ${folder}\n${body}\n`, {
      mode: 0o755,
    });
  for (const name of ['mkfifo', ...programs]) script(name, `exec ${findTool(name)} "$@"`);
  fs.writeFileSync(
    at('storage.conf'),
    `[storage]\ndriver="vfs"\ngraphroot="${at('graph')}"\nrunroot="${at('run')}"\n`,
  );
  fs.writeFileSync(
    at('containers.conf'),
    `[engine]\ntmp_dir="${at('podman')}"\nevents_logger="none"\nlock_type="file"\n` +
      `cgroup_manager="cgroupfs"\n[network]\nnetwork_config_dir="${at('networks')}"\n`,
  );
  vi.stubEnv('CONTAINERS_STORAGE_CONF', at('storage.conf'));
  vi.stubEnv('CONTAINERS_CONF', at('containers.conf'));
  vi.stubEnv('XDG_CACHE_HOME', at('cache'));
  vi.stubEnv('ORDEAL_SUPERVISOR', at('supervisor'));
  vi.stubEnv('PATH', at('bin'));
  return {
    at,
    script,
    cached: () => fs.readdirSync(at('cache/ordeal/images')).filter((one) => !one.includes('.')),
    archive: (name: string, images: ImageDraft | ImageDraft[], format?: Format) => ({
      id: writeImage(at(name), images, format),
      path: at(name),
    }),
    podman: (...args: string[]) =>
      execFileSync(at('bin/podman'), args, { encoding: 'utf8', stdio: 'pipe' }),
    /** Docker has the image when the file `pulled` exists. `first` holds more cases. */
    mockDocker(exported: Entry[], inspected: object = {}, first = '') {
      const image = { Id: `sha256:${'a'.repeat(64)}`, Os: 'linux', Architecture: 'amd64' };
      fs.writeFileSync(at('inspected'), JSON.stringify([{ ...image, ...inspected }]));
      fs.writeFileSync(at('exported'), tarOf(exported));
      fs.writeFileSync(at('calls'), '');
      fs.chmodSync(at('calls'), 0o666);
      script(
        'docker',
        `echo "$*" >>calls
        case $1 in ${first}
          pull) echo 'Pull complete'; touch pulled ;;
          image) test -e pulled && cat inspected ;;
          export) cat exported ;;
        esac`,
      );
      return () => fs.readFileSync(at('calls'), 'utf8').trim().split('\n');
    },
  };
}

/** Opens the image in a new process, which holds it until `end`. */
export function openElsewhere(reference: string, env: object = {}) {
  const child = spawn(process.execPath, [join(import.meta.dirname, 'open.mjs'), store, reference], {
    env: { ...process.env, ...env },
  });
  const [stderr, exit] = [text(child.stderr), new Promise((done) => child.on('exit', done))];
  onTestFinished(() => void child.kill());
  const image = new Promise<Image & { error?: string }>((done) =>
    child.stdout.once('data', (line) => done(JSON.parse(line))),
  );
  const end = async () => {
    const result = await image;
    child.stdin.end();
    await exit;
    return { ...result, stderr: await stderr };
  };
  return { child, image, exit, end };
}
