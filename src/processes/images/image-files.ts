/**
 * The files of an instance from an image: one overlay of the image, with its mounts. The folder of
 * the root is also the upper layer, so it has all that the instance has written.
 */

import { chmodSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { addressOf } from '../../node-runtime/modules/addresses.ts';
import { projectRoot } from '../../node-runtime/project-root.ts';
import type { OwnMachine } from '../../services/context/machines.ts';
import { protectKernel } from '../files/host-protection.ts';
import { empty, isWithin, Root, resolved } from '../files/root.ts';
import { cwdOf } from '../launch.ts';
import { loopback } from '../ports.ts';
import type { Workspace } from '../workspace.ts';
import type { Image } from './image.ts';
import { hostPathIn, resolvedIn, statIn } from './paths.ts';

export type ImageMachine = Pick<
  OwnMachine,
  'image' | 'cwd' | 'mounts' | 'workdir' | 'volumes' | 'user'
>;

/** Ordeal fills these folders. They hide whatever the image has under their names. */
const ownFolders = ['dev', 'ordeal', 'proc', 'sys'];

/** No mount point may lie there: until the root changes, /proc/self/root leads to the host. */
export const isInOwnFolder = (path: string): boolean => ownFolders.includes(path.split('/')[1]!);

class ImageRoot extends Root {
  /** A write must never reach the host. */
  protected override readonly mostCopiedBytes = Infinity;

  /** The names at its top that the instance has written. */
  get writtenNames(): string[] {
    return readdirSync(this.path).filter((name) => !ownFolders.includes(name));
  }

  override wipe(): void {
    for (const { layers } of this.mounts.slice(1)) if (layers) empty(layers.upper);
    for (const name of this.writtenNames)
      rmSync(join(this.path, name), { recursive: true, force: true });
  }
}

export class ImageFiles {
  readonly image: Image;
  readonly root: ImageRoot;
  /** Inside the root. */
  readonly cwd: string;
  readonly hostCwd: string;
  /** The root of the project around `hostCwd`, which has the sources. */
  readonly project: string;
  /** By path inside, the source of an entry of `mounts`. The outer paths come first. */
  readonly sources: ReadonlyMap<string, string>;

  constructor(image: Image, workspace: Workspace, machine: string, settings: ImageMachine) {
    this.image = image;
    this.cwd = settings.workdir ?? '/';
    this.hostCwd = resolved(cwdOf(settings));
    this.project = projectRoot(this.hostCwd);
    const mounts = Object.entries(settings.mounts ?? {}).map(
      ([at, cwd]) => [this.#inside(at), resolved(cwdOf({ cwd }, this.hostCwd))] as const,
    );
    this.sources = new Map(mounts.sort(([a], [b]) => a.length - b.length));
    const root = new ImageRoot(() => workspace.numberedFolder(), ['/']);
    this.root = root;
    for (const name of ownFolders) root.folder(name);
    const layers = { lower: [image.root], upper: root.path };
    root.mounts.push({ source: image.root, target: root.path, isFile: false, layers });
    root.mount('proc', '/proc', '');
    protectKernel(root, true);
    chmodSync(root.folder('/ordeal/shm'), 0o1777);
    root.bind(root.folder('/ordeal/shm'), '/dev/shm');
    this.#addNames(machine);
    for (const [at, source] of this.sources) root.overlay(source, [], at);
    for (const path of [...(settings.volumes ?? []), this.cwd]) this.#addFolder(path);
  }

  /** The host's file that the process sees at `path`, unless it has written there. */
  onHost(path: string): string {
    const inside = this.#inside(path);
    const [at, source] = [...this.sources].findLast(([one]) => isWithin(inside, one)) ?? [];
    return source ? join(source, inside.slice(at!.length)) : hostPathIn(this.image, inside);
  }

  #inside(path: string): string {
    const absolute = resolve(this.cwd, path);
    return resolvedIn(this.image, absolute) ?? absolute;
  }

  #addNames(machine: string): void {
    const files = {
      hosts: `127.0.0.1 localhost\n::1 localhost\n${addressOf(machine, machine)} ${machine}\n`,
      'resolv.conf': `nameserver ${loopback}\n`,
    };
    for (const [name, text] of Object.entries(files)) {
      this.root.write(`/ordeal/etc/${name}`, text);
      this.root.bind(join(this.root.path, 'ordeal/etc', name), this.#inside(`/etc/${name}`));
    }
  }

  /** The supervisor creates each mount point, so a folder that is bound to itself exists. */
  #addFolder(path: string): void {
    const at = this.#inside(path);
    if (!statIn(this.image, at) && !isInOwnFolder(at))
      this.root.bind(join(this.root.path, at), at, false);
  }
}
