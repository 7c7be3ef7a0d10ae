/** Starts the commands of one instance under supervisors. All of them see the same files. */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { placeholder } from '../../services/commands/fields.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import { type FileParts, InstanceFiles } from '../files/instance-files.ts';
import { upFrom } from '../files/root.ts';
import { loopback } from '../ports.ts';
import { ownPort } from './addresses.ts';
import { Link } from './link.ts';
import { addSystemFiles } from './system-files.ts';

export const scratchPath = '/ordeal/scratch';

export const fill = (text: string): string =>
  text.replace(placeholder, (whole, name: string) => {
    if (name === 'scratch') return scratchPath;
    return /^port\d?$/.test(name) ? String(ownPort + Number(name.slice(4))) : whole;
  });

/** Not every processor can hide RDRAND and RDSEED from a program. */
const withoutHardwareChance = { OPENSSL_ia32cap: '~0x4000000000000000:~0x40000' };

const texts = (...all: string[]): Buffer => Buffer.from(`${all.join('\0')}\0`);

export class Sandbox {
  readonly files: InstanceFiles;
  readonly #parts: Pick<FileParts, 'workspace' | 'machine'>;
  /** By the clock of the file system, which lags behind `Date.now`. */
  readonly #trialStartUs: number;

  constructor(parts: Omit<FileParts, 'nameServer' | 'isSupervised'>) {
    this.#parts = parts;
    this.#trialStartUs = Math.floor(statSync(parts.workspace.folder('.start')).mtimeMs) * 1000;
    this.files = new InstanceFiles({ ...parts, nameServer: loopback, isSupervised: true });
    addSystemFiles(this.files.root);
  }

  start(launch: Launch, seed: number): Link {
    const { workspace, machine } = this.#parts;
    const { root, cwd } = this.files;
    const { words, env } = this.files.placed({
      words: launch.words,
      env: { ...withoutHardwareChance, PATH: steadyPath(), ...launch.env },
    });
    const link = new Link(workspace.numberedFolder());
    for (const { source, target, isFile, layers } of root.mounts) {
      const kind = layers ? ['overlay', root.optionsOf(layers)] : ['', ''];
      link.send('mount', Number(isFile), 0, texts(source, target, ...kind));
    }
    link.send('mount', 0, 0, texts('proc', root.folder('/proc'), 'proc', ''));
    for (const word of words) link.send('word', 0, 0, texts(word));
    for (const name of Object.keys(env).sort())
      link.send('variable', 0, 0, texts(`${name}=${env[name]}`));
    const traces = process.env.ORDEAL_SUPERVISOR_TRACES;
    if (traces) link.send('trace', 0, 0, texts(join(traces, `${machine}.${seed}`)));
    link.send('start', seed, this.#trialStartUs, texts(root.path, cwd, machine));
    return link;
  }
}

/** The same under each package manager, and without one. */
function steadyPath(): string {
  const ofPackages = upFrom(process.cwd()).map((folder) => join(folder, 'node_modules/.bin'));
  const all = new Set([...ofPackages, ...(process.env.PATH?.split(':') ?? [])]);
  return [...all]
    .filter((one) => existsSync(one) && !/node-gyp-bin|\/bun-node-/.test(one))
    .join(':');
}
