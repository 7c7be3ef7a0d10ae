/** The arguments of `docker run` and `podman run`. */

import { exchangeFolder, pathInContainer } from '../../processes/container/host.ts';
import { containerWords, seccompProfile } from '../../processes/doctor/remedy.ts';
import { shortHash } from './image.ts';

export interface Container {
  readonly kind: 'docker' | 'podman';
  readonly name: string;
  readonly image: string;
  readonly isWindows: boolean;
  /** Tells the volumes of an engine's users apart. */
  readonly user: string;
  readonly input: 'terminal' | 'stream' | 'none';
  /** This path and the following ones are the host's. */
  readonly cwd: string;
  readonly exchange: string;
  readonly shared: readonly string[];
  /** The folders that a volume replaces. */
  readonly replaced: readonly string[];
}

/** A volume with the caches. */
export const home = '/ordeal-home';

const inputFlags: Readonly<Record<Container['input'], readonly string[]>> = {
  terminal: ['--interactive', '--tty'],
  stream: ['--interactive'],
  none: [],
};

export function engineArguments(container: Container): string[] {
  const { kind, name, image, isWindows, user, input, cwd, exchange, shared, replaced } = container;
  const inside = (path: string): string => pathInContainer(path, isWindows);
  // The host's /tmp may be a shared folder, which cannot hold layers.
  const flags = containerWords(kind, seccompProfile()).map((word) =>
    word === '/tmp' ? layersFolder(shared) : word,
  );
  return [
    ...['run', '--rm', '--init', '--name', name, ...flags],
    ...inputFlags[input],
    ...mount('bind', exchange, exchangeFolder),
    ...shared.flatMap((path) => mount('bind', path, inside(path))),
    ...mount('volume', `ordeal-home-${shortHash(user)}`, home),
    ...replaced.flatMap((path) =>
      mount('volume', `ordeal-packages-${shortHash(user + path)}`, inside(path)),
    ),
    // The entry script prepares the volumes, and then becomes the user.
    ...['--user', '0:0', '--workdir', inside(cwd), '--entrypoint', 'node'],
    ...[image, `${exchangeFolder}/entry.mjs`],
  ];
}

export const layersFolder = (shared: readonly string[]): string =>
  shared.includes('/tmp') ? '/var/tmp' : '/tmp';

/** Both engines read the value as a line of CSV. */
function mount(type: string, source: string, target: string): string[] {
  const fields = [`type=${type}`, `source=${source}`, `target=${target}`];
  const quoted = fields.map((one) => (/[",\n]/.test(one) ? `"${one.replaceAll('"', '""')}"` : one));
  return ['--mount', quoted.join()];
}
