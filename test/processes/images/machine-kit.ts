/** Small images of BusyBox, and scenarios that run them. */

import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, vi } from 'vitest';
import { trial } from '../../../src/index.ts';
import { findTool } from '../../../src/processes/launch.ts';
import { hasSupervisor, phases } from '../kit.ts';
import { programEntries, writeImage } from './kit.ts';

export const canRunImages = () =>
  hasSupervisor() &&
  (process.env.CI === 'true' || ['busybox', 'umoci', 'musl-gcc'].every(findTool));

let top = '';

/** Gives the tests of a file a folder and a cache of images of their own. */
export function useOwnFolder() {
  beforeAll(() => {
    top = fs.mkdtempSync(join(tmpdir(), 'ordeal-machines-'));
    vi.stubEnv('XDG_CACHE_HOME', join(top, 'cache'));
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    fs.rmSync(top, { recursive: true });
  });
}

export function folderWith(files = {}) {
  const folder = fs.mkdtempSync(join(top, 'folder-'));
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(folder, name)), { recursive: true });
    fs.writeFileSync(join(folder, name), text);
  }
  return folder;
}

export function imageOf(entries, config = {}) {
  const path = join(folderWith(), 'image.tar');
  writeImage(path, { layers: [entries], config }, 'docker');
  return path;
}

const applets =
  'sh cat chown echo false grep httpd id ls mkdir rm sleep stat su sync test touch wget';

export const busybox = (config = {}, entries = []) =>
  imageOf(
    [
      ...programEntries(findTool('busybox')),
      ...applets.split(' ').map((name) => ({ path: `sbin/${name}`, link: findTool('busybox') })),
      { path: 'etc/passwd', content: 'root:x:0:0::/root:/sbin/sh\ndb:x:70:71::/data:/sbin/sh\n' },
      { path: 'etc/group', content: 'root:x:0:\ndb:x:71:\nssl:x:72:other,db\n' },
      { path: 'www/index.html', content: 'hello\n' },
      ...entries,
    ],
    config,
  );

/** Runs the script, and then serves /www. */
export const serving = (script = ':', address = '80') => [
  'sh',
  '-c',
  `set -e; ${script}; exec httpd -f -h /www -p ${address}`,
];

export async function run(machines, script = [], more = {}) {
  const { result, history } = await trial({
    name: 'images',
    description: 'Programs from images print what they see.',
    cluster: false,
    phases: { ...phases, chaosMs: 8_000 },
    faults: { script },
    complete: false,
    machines: Object.fromEntries(
      Object.entries(machines).map(([name, one]) => [
        name,
        one.server ? one : { mayIdle: true, ...one },
      ]),
    ),
    ...more,
  });
  return { result, output: Object.fromEntries(history.processes.output) };
}
