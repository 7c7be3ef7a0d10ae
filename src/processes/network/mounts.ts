/** The mounts that give a process its own /tmp, /run and name resolution. */

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';

export interface MountParts {
  /** The folders that take the place of /tmp and /run, and one for files of /etc. */
  readonly folders: Readonly<Record<'tmp' | 'run' | 'etc', string>>;
  readonly machine: string;
  readonly nameServer: string;
  /** An entry of the host's /tmp or /run stays visible if one of these names it. */
  readonly texts: readonly string[];
}

/** The arguments of each `mount`, in order. /run has the sockets of the host's databases. */
export function mountsOf({ folders, machine, nameServer, texts }: MountParts): string[][] {
  const names = `localhost ${machine} ${hostname()}`;
  const settings = existsSync('/etc/nsswitch.conf') && readFileSync('/etc/nsswitch.conf', 'utf8');
  const files = Object.entries({
    hosts: `127.0.0.1 ${names}\n::1 localhost\n`,
    'resolv.conf': `nameserver ${nameServer}\n`,
    ...(settings && { 'nsswitch.conf': settings.replace(/^hosts:.*/m, 'hosts: files dns') }),
  }).flatMap(([name, text]) => {
    const path = existsSync(`/etc/${name}`) ? realpathSync(`/etc/${name}`) : `/etc/${name}`;
    const isCovered = path.startsWith('/run/');
    const own = isCovered ? join(folders.run, path.slice(5)) : join(folders.etc, name);
    mkdirSync(dirname(own), { recursive: true });
    writeFileSync(own, text);
    return isCovered ? [] : [['--bind', own, path]];
  });
  return [...files, ...cover('/run', folders.run, texts), ...cover('/tmp', folders.tmp, texts)];
}

function cover(folder: string, own: string, texts: readonly string[]): string[][] {
  if (!existsSync(folder)) return [];
  const isNamed = (path: string): boolean =>
    texts.some((text) =>
      text
        .split(path)
        .slice(1)
        .some((rest) => !/^[\w.-]/.test(rest)),
    );
  const kept = readdirSync(folder).flatMap((name) => {
    const [path, target] = [join(folder, name), join(own, name)];
    const stats = isNamed(path) && statSync(path, { throwIfNoEntry: false });
    if (!stats || existsSync(target)) return [];
    if (stats.isDirectory()) mkdirSync(target);
    else writeFileSync(target, '');
    return [['--rbind', path, target]];
  });
  return [...kept, ['--rbind', own, folder]];
}
