/** Starts the commands of one instance under supervisors. All of them see the same files. */

import { accessSync, constants, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from '../../node-runtime/modules/addresses.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import { placeholder, scratchPath } from '../../services/declared/command-fields.ts';
import { inBytes } from '../disk/messages.ts';
import { type FileParts, InstanceFiles } from '../files/instance-files.ts';
import { isWithin } from '../files/root.ts';
import { ImageFiles, type ImageMachine } from '../images/image-files.ts';
import { ImageHost } from '../images/image-host.ts';
import { imageOf } from '../images/opened.ts';
import { loopback } from '../ports.ts';
import { FixedHost, userOf } from '../toolchain/fixed-host.ts';
import type { User } from '../user.ts';
import { cachePath, type Workspace } from '../workspace.ts';
import { bytesOfIp, ownPort } from './addresses.ts';
import { startSupervisor } from './launcher.ts';
import type { Link } from './link.ts';
import { addSystemFiles, addUser } from './system-files.ts';

export const fill = (text: string): string =>
  text.replace(placeholder, (whole, name: string) => {
    if (name === 'scratch') return scratchPath;
    if (name === 'braces') return '{{';
    return /^port\d?$/.test(name) ? String(ownPort + Number(name.slice(4))) : whole;
  });

const texts = (...all: string[]): Buffer => Buffer.from(`${all.join('\0')}\0`);

export interface SandboxParts extends Omit<FileParts, 'nameServer' | 'isSupervised'> {
  readonly settings: ImageMachine;
  readonly startDateMs: number;
  /** Whether the shell's PATH and toolchain variables apply. */
  readonly inherits: boolean;
  readonly usesHostPath?: boolean;
  readonly isServer?: boolean;
  readonly hasOwnServer?: boolean;
  readonly showsOwnTraffic?: boolean;
  readonly user?: User | undefined;
}

export class Sandbox {
  readonly files: InstanceFiles | ImageFiles;
  readonly host: FixedHost | ImageHost;
  readonly parts: SandboxParts;
  /** By the clock of the file system, which lags behind `Date.now`. */
  readonly #trialStartUs: number;
  readonly #bytecodeCache: string;

  constructor(parts: SandboxParts) {
    this.parts = parts;
    this.#trialStartUs = Math.floor(statSync(parts.workspace.folder('.start')).mtimeMs) * 1000;
    const image = imageOf(parts.settings);
    if (image) {
      this.files = new ImageFiles(image, parts.workspace, parts.machine, parts.settings);
      this.host = new ImageHost(image, parts.machine, parts.settings.user);
    } else {
      this.files = new InstanceFiles({ ...parts, nameServer: loopback, isSupervised: true });
      const user = userOf(parts.inherits && parts.hasOwnServer === true);
      this.host = new FixedHost(this.files, parts.launches, parts.inherits, user);
      if (parts.inherits && parts.usesHostPath) this.host.useHostPath();
      addUser(this.files.root, user);
    }
    this.#bytecodeCache = bytecodeCache(parts.workspace);
    this.files.root.bindReadOnly(this.#bytecodeCache, '/ordeal/bytecode');
    addSystemFiles(this.files.root, parts.machine, parts.startDateMs);
  }

  /**
   * The path of a file without its aliases. Null if the host or another instance shares the file.
   */
  ownPathOf(path: string): string | null {
    if (path.startsWith(`${scratchPath}/`) || path === scratchPath) return path;
    const { root } = this.files;
    let own = inBytes(root.path) + path;
    for (const { source, target, layers } of root.mounts.toReversed()) {
      if (!`${own}/`.startsWith(`${inBytes(target)}/`)) continue;
      if (layers) break;
      if (!isWithin(source, root.path)) return root.isCopy(source) ? path : null;
      own = inBytes(source) + own.slice(inBytes(target).length);
    }
    return own.slice(inBytes(root.path).length);
  }

  /** With `imageFolders`, the supervisor waits for the message `launch`. */
  start(launch: Launch, seed: number, imageFolders?: readonly [string, string]): Link {
    const { workspace, machine, startDateMs, user } = this.parts;
    const { root, cwd } = this.files;
    const { words, env } = this.host.placed(launch);
    const link = startSupervisor(workspace, root.shared?.prefix);
    if (this.host instanceof ImageHost) link.send('ids', 0, 0, this.host.ids);
    for (const mount of root.mounts) {
      const flags = (mount.isFile ? 1 : 0) | (mount.isReadOnly ? 2 : 0) | (mount.mayFail ? 4 : 0);
      link.send('mount', flags, 0, texts(mount.source, mount.target, ...root.argumentsOf(mount)));
    }
    // The supervisor keeps only the connections to this address within the machine.
    const own = this.parts.showsOwnTraffic ? `${machine}.inner` : machine;
    link.send('address', 0, bytesOfIp(addressOf(own, machine)).readUInt32BE());
    if (user) link.send('user', user.uid, user.gid);
    for (const word of words) link.send('word', 0, 0, texts(word));
    for (const name of Object.keys(env).sort())
      link.send('variable', 0, 0, texts(`${name}=${env[name]}`));
    if (imageFolders) link.send('defer', 0, 0, texts(...imageFolders));
    const traces = process.env.ORDEAL_SUPERVISOR_TRACES;
    if (traces) link.send('trace', 0, 0, texts(join(traces, `${machine}.${seed}`)));
    link.send(
      'start',
      seed,
      this.#trialStartUs,
      texts(root.path, cwd, machine, `${startDateMs * 1000}`, this.#bytecodeCache),
    );
    return link;
  }
}

/** native/files/bytecode.c fills it. In a read-only installation, it lasts for one trial. */
function bytecodeCache(workspace: Workspace): string {
  const folder = cachePath('python-bytecode');
  try {
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);
    return folder;
  } catch {
    return workspace.folder('.bytecode');
  }
}
