/**
 * The files that one instance sees. It starts from the project and a nearly empty HOME, at fixed
 * paths and at their own. What it writes anywhere lasts until the end of the trial.
 */

import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
} from 'node:fs';
import { homedir, hostname } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { userCachePath } from '../../node-runtime/loader/disk-cache.ts';
import { addressOf } from '../../node-runtime/modules/addresses.ts';
import { projectRoot } from '../../node-runtime/project-root.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import type { OwnMachine } from '../../services/context/machines.ts';
import { cwdOf, mapTexts, pathsOf } from '../launch.ts';
import { isRoot } from '../user.ts';
import { cachePath, type Workspace } from '../workspace.ts';
import { shownInHome } from './home.ts';
import { isSocket, protectFiles, protectKernel } from './host-protection.ts';
import { layersOf } from './layers.ts';
import {
  isBelowForeign,
  isFolder,
  isPlainFile,
  isReadable,
  isWithin,
  Root,
  resolved,
  upFrom,
} from './root.ts';
import type { SharedFiles } from './shared-files.ts';
import { namesPath, pathsIn, writableFolders } from './writable-folders.ts';

export interface FileParts {
  readonly workspace: Workspace;
  readonly machine: string;
  readonly settings: Pick<OwnMachine, 'cwd' | 'mounts'>;
  readonly launches: readonly Launch[];
  /** `Wiring.allSettings`. */
  readonly allSettings?: string;
  /** Null on the host's network. */
  readonly nameServer: string | null;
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
    this.#project = usesHostFiles ? undefined : projectOf(this.hostCwd, launches, this.#home);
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
    const emptyHome = workspace.folder('.home');
    this.root = new Root(() => workspace.numberedFolder(), own, parts.shared, usesHostFiles);
    if (isRoot() && !usesHostFiles) protectFiles(this.root, parts.below);
    const covered = [this.#home, this.#project].filter((one) => one !== undefined);
    const covers: string[] = [];
    for (const folder of usesHostFiles ? [] : writableFolders(this.root, parts.allSettings ?? '')) {
      const outer = covers.findLast((one) => isWithin(folder, one));
      const needsOwn = this.root.isOfHost(folder) || (outer && isBelowForeign(folder, outer));
      if (!needsOwn || covered.some((one) => isWithin(folder, one))) continue;
      this.root.cover(folder, parts.below);
      covers.push(folder);
    }
    if (parts.isSupervised) this.root.mount('proc', '/proc', '');
    if (isRoot()) protectKernel(this.root, parts.isSupervised);
    this.#addTemporary();
    this.#addNames();
    if (!usesHostFiles) this.#addOverlays(emptyHome);
    this.#addSockets();
    // Ordeal runs code from its cache.
    const cache = resolved(cachePath(''));
    if (usesHostFiles && isFolder(cache) && this.root.isOfHost(cache))
      this.root.cover(cache, parts.below);
    // A snapshot has the memory of a process, which may be of another project.
    const snapshots = resolved(join(userCachePath(), 'snapshots'));
    if (isFolder(snapshots) && this.has(snapshots)) this.root.bindReadOnly(emptyHome, snapshots);
    for (const { source, at } of mounts.filter(isInProject)) this.#add(source, at);
    if (this.#project !== undefined) {
      this.#add(this.#project, fixedProject);
      this.linkSiblings(this.#project, fixedProject);
    }
    for (const { source, at } of mounts.filter((one) => !isInProject(one))) this.#add(source, at);
    if (usesHostFiles) return;
    if (this.#home === undefined) this.root.folder(fixedHome);
    else this.root.bind(join(this.root.path, this.#home), fixedHome, false);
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

  /** Whether a path inside exists. */
  has(path: string): boolean {
    return layersOf(this.root.stackAt(path)).length > 0;
  }

  /** Whether it has something at this path that does not come from the host. */
  hasWritten(path: string): boolean {
    const [top] = layersOf(this.root.stackAt(path));
    return top !== undefined && isWithin(top, this.#parts.workspace.directory);
  }

  #inside(text: string): string {
    return replacePaths(text, this.#places);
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
          if (usesHostFiles) root.bind(path);
          else if (isFolder(path)) root.cover(path, this.#parts.below);
          else if (isPlainFile(path)) root.overlay(path, this.#parts.below);
          else if (!isSocket(path)) root.bindReadOnly(path);
        }
      }
  }

  /** Without hostFiles, a named socket of the host is reachable only with realNetwork. */
  #addSockets(): void {
    const { launches, usesHostFiles, nameServer } = this.#parts;
    const texts = launches.flatMap(({ words, env }) => [...words, ...Object.values(env)]);
    for (const path of usesHostFiles ? [] : new Set(pathsIn(texts.join('\n')).filter(isSocket)))
      if (nameServer === null) this.root.bindReadOnly(resolved(path));
      else if (this.root.isOfHost(resolved(path)))
        this.root.bindReadOnly('/dev/null', resolved(path));
  }

  #addNames(): void {
    const { machine, nameServer, isSupervised } = this.#parts;
    if (nameServer === null) {
      // It may be a link into /run.
      if (existsSync('/etc/resolv.conf')) this.root.bindReadOnly(resolved('/etc/resolv.conf'));
      return;
    }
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

  #addOverlays(emptyHome: string): void {
    const { launches, allSettings = '', below } = this.#parts;
    const [home, project] = [this.#home, this.#project];
    const isEmptied = home !== undefined && home !== project;
    const { shown = [], empty = [] } = isEmptied
      ? shownInHome(home, this.hostCwd, launches, allSettings)
      : {};
    for (const folder of empty)
      mkdirSync(join(emptyHome, relative(home!, folder)), { recursive: true });
    const isInProject = (path: string): boolean =>
      project !== undefined && isWithin(path, project) && !isWithin(home!, project);
    if (isEmptied) chmodSync(emptyHome, statSync(home).mode | 0o700);
    for (const path of new Set(
      [home, project, ...shown.filter((one) => !isInProject(one))].sort(),
    )) {
      if (path === undefined) continue;
      const isEmpty = isEmptied && path === home;
      this.root.overlay(isEmpty ? emptyHome : resolved(path), below, path);
      if (!isEmpty) this.#private.push(path);
    }
  }

  #add(source: string, at: string): void {
    const { root } = this;
    const { machine, usesHostFiles } = this.#parts;
    if (usesHostFiles && root.isOfHost(at) && !existsSync(at))
      throw new InvalidInputError(
        `mounts of ${machine}: with hostFiles, ${at} would be created on the host: create it yourself, or remove hostFiles`,
      );
    if (usesHostFiles) root.bind(source, at);
    else if (this.#private.some((one) => isWithin(source, one)) && this.has(source))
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

function homeOf(): string | undefined {
  try {
    return [resolved(resolve(process.env.HOME || homedir()))].find(canBeCovered);
  } catch {
    // The user has no entry in /etc/passwd.
    return undefined;
  }
}

/**
 * The root of the project around `cwd`, widened so that it has each `../` of the settings.
 * It is HOME only if `cwd` is, although HOME may have a repository or a package.json.
 */
function projectOf(cwd: string, launches: readonly Launch[], home = '/'): string | undefined {
  const isBelowHome = cwd !== home && isWithin(cwd, home);
  const folders = upFrom(cwd).filter(
    (one) => canBeCovered(one) && !(isBelowHome && isWithin(home, one)),
  );
  const top = projectRoot(cwd, (one) => folders.includes(one));
  const outside = JSON.stringify(launches).match(/(\.\.\/)+/g) ?? [];
  const needed = [relative(cwd, top), ...outside].map((path) => resolve(cwd, path));
  const whole = folders.find((folder) => needed.every((path) => isWithin(path, folder)));
  return whole ?? (isBelowHome && home !== '/' ? top : undefined);
}
