/**
 * The files that one instance sees. It starts from the project and HOME as they are, at fixed paths
 * and at their own, and what it writes there lasts until the end of the trial.
 */

import { chmodSync, existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { addressOf } from '../../node-runtime/modules/addresses.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import type { OwnMachine } from '../../services/machines/schema.ts';
import { cwdOf, mapTexts, pathsOf } from '../launch.ts';
import { isRoot } from '../user.ts';
import { cachePath, type Workspace } from '../workspace.ts';
import { protectFiles, protectKernel } from './host-protection.ts';
import { isFolder, isReadable, isWithin, Root, resolved, upFrom } from './root.ts';
import type { SharedFiles } from './shared-files.ts';
import { namesPath, suitsOverlay, writableFolders } from './writable-folders.ts';

export interface FileParts {
  readonly workspace: Workspace;
  readonly machine: string;
  readonly settings: Pick<OwnMachine, 'cwd' | 'mounts'>;
  readonly launches: readonly Launch[];
  /** `Wiring.allSettings`. */
  readonly allSettings?: string;
  readonly nameServer: string;
  /** Whether it writes to the host's project, HOME and /tmp. */
  readonly usesHostFiles: boolean;
  /** Those of the set-up programs, whose files it starts with. */
  readonly below: readonly Root[];
  /** Set if all instances see the same overlays. */
  readonly shared?: SharedFiles | undefined;
  /** The supervisor gives it a /proc, a /sys and a host name of its own. */
  readonly isSupervised: boolean;
}

export const [fixedProject, fixedHome] = ['/ordeal/work/project', '/ordeal/home'];
/** /run has the sockets of the host's databases. */
const temporary = ['/tmp', '/run'];

export class InstanceFiles {
  readonly root: Root;
  /** Inside the root. */
  readonly cwd: string;
  readonly #parts: FileParts;
  readonly hostCwd: string;
  readonly #project: string | undefined;
  readonly #home = homeOf();
  /** The folders whose writes stay in the root. */
  readonly #private: string[] = [];
  /** By folder of the host, its fixed path. */
  readonly #places = new Map<string, string>();
  /** By path inside, the source of an entry of `mounts`. */
  readonly #sources: Map<string, string>;

  constructor(parts: FileParts) {
    const { workspace, settings, launches, usesHostFiles } = parts;
    const hidden = [
      ...(parts.isSupervised ? ['/proc', '/sys'] : []),
      ...(isRoot() ? ['/dev'] : []),
    ];
    this.#parts = parts;
    this.hostCwd = resolved(cwdOf(settings));
    this.#project = usesHostFiles ? undefined : projectOf(this.hostCwd, launches);
    if (this.#project !== undefined) this.#places.set(this.#project, fixedProject);
    this.cwd = this.#inside(this.hostCwd);
    const mounts = Object.entries(settings.mounts ?? {}).map(([at, cwd]) => ({
      at: resolved(resolve(this.hostCwd, at)),
      source: resolved(cwdOf({ cwd }, this.hostCwd)),
    }));
    this.#sources = new Map(mounts.map(({ at, source }) => [this.#inside(at), source]));
    const isInProject = ({ at }: { at: string }): boolean => this.#inside(at) !== at;
    const added = mounts.filter((one) => !isInProject(one) && !existsSync(one.at));
    const own = ['/ordeal', ...temporary, ...hidden, ...added.map(({ at }) => at)];
    this.root = new Root(() => workspace.numberedFolder(), own, parts.shared);
    if (isRoot() && !usesHostFiles) protectFiles(this.root, parts.below, launches);
    for (const folder of writableFolders(this.root))
      if (this.root.isOfHost(folder) && this.#suitsOverlay(folder))
        this.root.cover(folder, parts.below);
    if (parts.isSupervised) this.root.mount('proc', '/proc', '');
    if (isRoot()) protectKernel(this.root, parts.isSupervised);
    this.#addTemporary();
    this.#addNames();
    if (!usesHostFiles) this.#addOverlays();
    // Ordeal runs code from its cache, which may lie in a folder that stays the host's.
    const cache = resolved(cachePath(''));
    if (isFolder(cache) && this.root.isOfHost(cache)) this.root.cover(cache, this.#parts.below);
    for (const { source, at } of mounts.filter(isInProject)) this.#add(source, at);
    if (this.#project !== undefined) {
      this.#add(this.#project, fixedProject);
      this.linkSiblings(this.#project, fixedProject);
    }
    for (const { source, at } of mounts.filter((one) => !isInProject(one))) this.#add(source, at);
  }

  /** On the host. */
  get project(): string {
    return this.#project ?? this.hostCwd;
  }

  /**
   * With the whole environment, which begins with `base`, and with the paths that the process sees.
   */
  placed({ words, env }: Launch, base: Launch['env']): Launch {
    const home = this.#parts.usesHostFiles ? {} : { HOME: fixedHome };
    const whole = { words, env: { ...base, ...home, TMPDIR: '/ordeal/tmp', ...env } };
    return mapTexts(whole, (text) => this.#inside(text));
  }

  /** Shows a folder at a fixed path too. Returns false if the instance uses the host's paths. */
  move(folder: string, fixed: string): boolean {
    if (this.#parts.usesHostFiles) return false;
    if (!this.#private.some((one) => isWithin(folder, one))) {
      this.root.cover(folder, this.#parts.below);
      this.#private.push(folder);
    }
    this.#add(folder, fixed);
    this.#places.set(folder, fixed);
    return true;
  }

  /** `../shared` still leads to what is beside the folder. */
  linkSiblings(folder: string, fixed: string): void {
    const parent = dirname(folder);
    for (const name of temporary.includes(parent) || !isReadable(parent) ? [] : readdirSync(parent))
      if (name !== basename(fixed)) this.root.link(join(fixed, '..', name), join(parent, name));
  }

  /** Also replaces HOME, which in a user's own text could be the start of something else. */
  toolInside(text: string): string {
    const home = this.#parts.usesHostFiles ? undefined : this.#home;
    return replacePaths(
      text,
      new Map([...(home ? [[home, fixedHome] as const] : []), ...this.#places]),
    );
  }

  /** The host's file that the process sees at `path`. */
  onHost(path: string): string {
    const places = [[this.#home ?? fixedHome, fixedHome] as const, ...this.#places];
    return replacePaths(
      path,
      new Map([...places.map(([from, to]) => [to, from] as const), ...this.#sources]),
    );
  }

  /** Whether the file at `path` inside belongs to the project, and not to a toolchain in it. */
  isOfProject(path: string): boolean {
    return isWithin(this.#inside(this.onHost(path)), fixedProject);
  }

  /** A file that it has written to its copy of the project, which no other instance sees. */
  get written(): string | undefined {
    const upper = this.root.mounts.findLast((one) => one.layers && one.source === this.#project)
      ?.layers?.upper;
    return upper && firstFileIn(upper);
  }

  /** A file that it has written, and that would be the host's with `hostFiles`. */
  get unseenByHost(): string | undefined {
    const { mounts, shared, path } = this.root;
    const copies = new Map(
      mounts.flatMap(({ source, layers }) => (layers ? [[layers.upper, source]] : [])),
    );
    for (const [copy, folder] of copies.set(shared?.temporary ?? join(path, 'tmp'), '/tmp')) {
      const name = firstFileIn(copy);
      if (name !== undefined) return join(folder, name);
    }
    return undefined;
  }

  /** Whether it has written this path to an overlay or to its own /tmp. */
  hasWritten(path: string): boolean {
    const mount = this.root.mountAt(path);
    const inside = join(this.root.path, path);
    if (mount === undefined) return existsSync(inside);
    return !!mount.layers && existsSync(mount.layers.upper + inside.slice(mount.target.length));
  }

  #inside(text: string): string {
    return replacePaths(text, this.#places);
  }

  #suitsOverlay(folder: string): boolean {
    const { usesHostFiles, allSettings = '' } = this.#parts;
    const covered = [this.#home, this.#project].filter((one) => one !== undefined);
    return !usesHostFiles && suitsOverlay(folder, allSettings, covered);
  }

  #addTemporary(): void {
    const { launches, usesHostFiles } = this.#parts;
    const { root } = this;
    for (const path of [...temporary, '/ordeal/tmp', '/ordeal/shm'])
      chmodSync(root.folder(path), 0o1777);
    if (isFolder('/dev/shm')) root.bind(root.folder('/ordeal/shm'), '/dev/shm');
    if (usesHostFiles) root.bind('/tmp');
    else if (root.shared) root.bind(root.shared.temporary, '/tmp');
    const texts = launches.flatMap((launch) => pathsOf(launch, this.hostCwd)).join('\n');
    const isNamed = (path: string): boolean => namesPath(texts, path);
    for (const folder of temporary.filter(isFolder))
      for (const entry of readdirSync(folder, { withFileTypes: true })) {
        const path = join(folder, entry.name);
        if (usesHostFiles && folder === '/tmp') {
          if (entry.isSocket() && !isNamed(path)) root.bind('/dev/null', path);
        } else if (isNamed(path) && existsSync(path)) {
          if (isFolder(path) && this.#suitsOverlay(path)) root.cover(path, this.#parts.below);
          else root.bind(path);
        }
      }
  }

  #addNames(): void {
    const { machine, nameServer, isSupervised } = this.#parts;
    const files = {
      hosts: isSupervised
        ? `127.0.0.1 localhost\n::1 localhost\n${addressOf(machine, machine)} ${machine}\n`
        : `127.0.0.1 localhost ${machine} ${hostname()}\n::1 localhost\n`,
      'resolv.conf': `nameserver ${nameServer}\n`,
      'nsswitch.conf':
        !isSupervised && existsSync('/etc/nsswitch.conf')
          ? readFileSync('/etc/nsswitch.conf', 'utf8').replace(/^hosts:.*/m, 'hosts: files dns')
          : 'passwd: files\ngroup: files\nhosts: files dns\n',
    };
    for (const [name, text] of Object.entries(files)) {
      if (!existsSync(`/etc/${name}`)) continue;
      this.root.write(`/ordeal/etc/${name}`, text);
      this.root.bind(join(this.root.path, 'ordeal/etc', name), resolved(`/etc/${name}`));
    }
  }

  #addOverlays(): void {
    const home = this.#home;
    for (const folder of new Set([home, this.#project].sort())) {
      if (folder === undefined) continue;
      this.root.overlay(folder, this.#parts.below);
      this.#private.push(folder);
    }
    if (home === undefined) this.root.folder(fixedHome);
    else this.#add(home, fixedHome);
  }

  #add(source: string, at: string): void {
    const { root } = this;
    if (this.#parts.usesHostFiles || this.#private.some((one) => isWithin(source, one)))
      root.bind(join(root.path, source), at, !isFolder(source));
    else root.overlay(source, this.#parts.below, at);
  }
}

/** Leaves out what Python and the JVM write for themselves. */
function firstFileIn(folder: string): string | undefined {
  const isData = (name: string): boolean =>
    !/\.pyc$|^hsperfdata_/.test(name) && lstatSync(join(folder, name)).isFile();
  try {
    return readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort().find(isData);
  } catch {
    // A process in real time may still be changing them.
    return undefined;
  }
}

/** Of several folders with which a path begins, the innermost counts. */
function replacePaths(text: string, places: ReadonlyMap<string, string>): string {
  const patterns = [...places.keys()]
    .sort()
    .reverse()
    .map((one) => one.replace(/[^\w/]/g, '\\$&'));
  const pattern = new RegExp(`(?<![\\w./-])(${patterns.join('|')})(?=[/:'"\\n]|$)`, 'g');
  return places.size === 0 ? text : text.replace(pattern, (folder) => places.get(folder)!);
}

const canBeCovered = (folder: string): boolean =>
  isFolder(folder) && !['/', ...temporary].includes(folder);

const homeOf = (): string | undefined => [resolved(process.env.HOME || '/')].find(canBeCovered);

/**
 * The repository around `cwd`, or else its outermost package. It has each `../` of the settings.
 */
function projectOf(cwd: string, launches: readonly Launch[]): string | undefined {
  const folders = upFrom(cwd).filter(canBeCovered);
  const has = (name: string) => (folder: string) => existsSync(join(folder, name));
  const top = folders.find(has('.git')) ?? folders.findLast(has('package.json')) ?? cwd;
  const outside = JSON.stringify(launches).match(/(\.\.\/)+/g) ?? [];
  const needed = [relative(cwd, top), ...outside].map((path) => resolve(cwd, path));
  return folders.find((folder) => needed.every((path) => isWithin(path, folder)));
}
