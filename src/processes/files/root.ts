/**
 * Builds a root directory out of the host's, as a list of mounts. It mounts nothing itself. A file
 * of the host is read-only there, unless an overlay or a copy covers it, or `bind` was called for it.
 */

import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isRoot } from '../user.ts';
import { usesUserNamespace } from '../user-namespace.ts';
import { canCopy, copyFile, TopLevel, takeOwner } from './top-level.ts';

export interface Mount {
  readonly source: string;
  /** On the host. Whoever mounts creates it. */
  readonly target: string;
  readonly isFile: boolean;
  /** Set for an overlay. */
  readonly layers?: Layers;
  /** Set for a file system of the kernel, such as `proc`. `source` is then its type. */
  readonly options?: string;
  /** It applies to the mounts inside the source too. */
  readonly isReadOnly?: boolean;
  /** If the kernel refuses an overlay, its source is bound read-only. A bind is left out. */
  readonly mayFail?: boolean;
}

/** `lower` lists the topmost layer first. */
export interface Layers {
  readonly lower: string[];
  readonly upper: string;
}

/** Where a path inside lies on the host: at `rest` in each of `folders`, the topmost first. */
export interface Stack {
  readonly folders: readonly string[];
  readonly rest: string;
}

/** The members of `SharedFiles` that a root uses. */
export interface SharedViews {
  readonly temporary: string;
  readonly prefix: string[];
  readonly keepsUsers: boolean;
  viewOf(source: string, layers: Layers, mayFail: boolean): string | null;
  layersAt(path: string): Stack | undefined;
  existingViewOf(path: string, hostMounts: readonly string[]): string | undefined;
}

interface Overlay {
  readonly source: string;
  readonly at: string;
  readonly upper: string;
  /** Set if a copy takes the place of `source` as the lowest layer. */
  readonly top: TopLevel | null;
}

/**
 * Each mount needs a new `work` folder. `volatile` saves the sync of the host's disk at its end.
 */
export function overlayOptions({ lower, upper }: Layers, work: string): string {
  const escaped = (path: string): string => path.replace(/[,:\\]/g, '\\$&');
  const folders = `lowerdir=${lower.map(escaped).join(':')},upperdir=${escaped(upper)}`;
  return `${folders},workdir=${escaped(work)},userxattr,index=off,volatile`;
}

export const isWithin = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(join(folder, '/'));

export const upFrom = (folder: string): string[] =>
  folder === dirname(folder) ? [] : [folder, ...upFrom(dirname(folder))];

/** Follows the links in the part of a path that exists. */
export const resolved = (path: string): string =>
  fs.existsSync(path) ? fs.realpathSync(path) : join(resolved(dirname(path)), basename(path));

export const isFolder = (path: string): boolean =>
  fs.existsSync(path) && fs.statSync(path).isDirectory();

export const isPlainFile = (path: string): boolean =>
  fs.existsSync(path) && fs.statSync(path).isFile();

export class Root {
  readonly usesHostFiles: boolean;
  readonly path: string;
  readonly mounts: Mount[] = [];
  readonly shared: SharedViews | undefined;
  /** A larger file that cannot be part of an overlay is read-only. */
  protected readonly mostCopiedBytes: number = 16 << 20;
  readonly #newFolder: () => string;
  /** The files that are bound in place of an overlay. */
  readonly #copies = new Set<string>();
  /** By upper layer, the folder of which it starts as a copy. */
  readonly #seeds = new Map<string, string>();
  /** By mount point of the host, the type of its file system. */
  readonly hostTypes: ReadonlyMap<string, string> = new Map(
    fs
      .readFileSync('/proc/self/mounts', 'utf8')
      .split('\n')
      .map((line) => line.split(' '))
      .map(([, path = '', type = '']) => [path.replaceAll('\\040', ' '), type]),
  );
  readonly hostMounts = [...this.hostTypes.keys()];

  /**
   * It shows all of the host's files, except that the paths in `own` do not exist yet. With
   * `usesHostFiles`, they can be written.
   */
  constructor(
    newFolder: () => string,
    own: readonly string[],
    shared?: SharedViews,
    usesHostFiles = false,
  ) {
    this.usesHostFiles = usesHostFiles;
    this.shared = shared;
    this.#newFolder = newFolder;
    this.path = newFolder();
    fs.chmodSync(this.path, 0o755);
    const show = (folder: string): void =>
      this.#forEntries(folder, this.folder(folder), own, (path) => {
        if (own.some((one) => isWithin(one, path)) && isFolder(path)) show(path);
        else if (usesHostFiles || path === '/proc') this.bind(path);
        else this.bindReadOnly(path);
      });
    if (!own.includes('/')) show('/');
  }

  /** Creates a folder that no mount covers, and returns its path on the host. */
  folder(path: string): string {
    fs.mkdirSync(join(this.path, path), { recursive: true });
    return join(this.path, path);
  }

  write(path: string, text: string): void {
    fs.writeFileSync(join(this.folder(dirname(path)), basename(path)), text);
  }

  link(path: string, to: string): void {
    fs.symlinkSync(to, join(this.folder(dirname(path)), basename(path)));
  }

  bind(source: string, at: string = source, isFile: boolean = !isFolder(source)): void {
    this.mounts.push({ source, target: join(this.path, at), isFile });
  }

  bindReadOnly(source: string, at: string = source): void {
    const target = join(this.path, at);
    this.mounts.push({ source, target, isFile: !isFolder(source), isReadOnly: true });
  }

  mount(type: string, at: string, options: string): void {
    this.mounts.push({ source: type, target: join(this.path, at), isFile: false, options });
  }

  makeReadOnly(path: string): void {
    const target = join(this.path, path);
    this.mounts.push({ source: target, target, isFile: !isFolder(path), isReadOnly: true });
  }

  /**
   * Shows `source` so that writes stay in this root, with what was written in the roots `below`.
   */
  overlay(source: string, below: readonly Root[], at: string = source): void {
    if (!isFolder(source)) {
      this.#showCopy(source, at);
      return;
    }
    const upper = this.#newFolder();
    fs.chmodSync(upper, fs.statSync(source).mode | 0o700);
    const top = this.mountsIn(source).length > 0 ? this.#topOf(source) : null;
    this.#addLayers({ source, at, upper, top }, below);
    for (const path of top?.left ?? [])
      if (isFolder(path) || isPlainFile(path)) this.overlay(path, below, join(at, basename(path)));
  }

  /** The topmost mount that covers a path inside. */
  mountAt(path: string): Mount | undefined {
    return this.mounts.findLast(({ target }) => isWithin(join(this.path, path), target));
  }

  /** Whether a path inside leads to the host's file of that path, and not to an overlay. */
  isOfHost(path: string): boolean {
    const mount = this.mountAt(path);
    return mount !== undefined && !mount.layers && mount.target === join(this.path, mount.source);
  }

  /** Follows the binds within the root, down to an overlay or to a path of the host. */
  stackAt(path: string): Stack {
    let own = join(this.path, path);
    for (const { source, target, layers } of this.mounts.toReversed()) {
      if (!isWithin(own, target)) continue;
      const rest = own.slice(target.length);
      if (layers) return { folders: [layers.upper, ...layers.lower], rest };
      own = source + rest;
      if (!isWithin(source, this.path)) break;
    }
    return this.shared?.layersAt(own) ?? { folders: [own], rest: '' };
  }

  isCopy(source: string): boolean {
    return this.#copies.has(source);
  }

  /** Removes what was written to its overlays. Nothing may have them mounted. */
  wipe(): void {
    for (const { layers } of this.mounts) if (layers) empty(layers.upper);
    for (const upper of this.#seeds.keys()) this.#seed(upper);
    for (const path of ['/tmp', '/ordeal/tmp']) empty(this.folder(path));
    for (const name of fs.readdirSync(this.path))
      if (!fs.existsSync(`/${name}`) && name !== 'ordeal')
        fs.rmSync(join(this.path, name), { recursive: true, force: true });
  }

  /** Like `overlay`, but the mounts inside the folder are read-only. */
  cover(folder: string, below: readonly Root[]): void {
    this.#coverAround(folder, below);
    const inner = this.mountsIn(folder);
    for (const source of inner.filter(
      (one) => !upFrom(dirname(one)).some((it) => inner.includes(it)),
    ))
      this.mounts.push({
        source,
        target: join(this.path, source),
        isFile: false,
        isReadOnly: true,
        mayFail: true,
      });
  }

  /** A new folder whose files replace those of `folder`. Undefined if that is in no own overlay. */
  patchOf(folder: string): string | undefined {
    const mount = this.mountAt(folder);
    if (mount?.layers === undefined) return undefined;
    const layer = this.#liesIn(mount.source) ? mount.layers.upper : this.#newFolder();
    if (layer !== mount.layers.upper) mount.layers.lower.splice(-1, 0, layer);
    return join(layer, join(this.path, folder).slice(mount.target.length));
  }

  /** The type is empty for a bind mount. */
  argumentsOf({ source, layers, options }: Mount): [type: string, options: string] {
    if (layers) return ['overlay', overlayOptions(layers, this.#newFolder())];
    return options === undefined ? ['', ''] : [source, options];
  }

  /** The kernel refuses a lower layer inside another one, so its files go into the upper layer. */
  #liesIn(source: string): boolean {
    return isWithin(resolved(this.path), source);
  }

  #seed(upper: string): void {
    const from = this.#seeds.get(upper);
    if (from)
      execFileSync('cp', ['-aT', from, upper], {
        env: { PATH: `/usr/bin:/bin:${process.env.PATH}` },
      });
  }

  mountsIn(folder: string): string[] {
    return this.hostMounts.filter((one) => one !== folder && isWithin(one, folder));
  }

  #topOf(folder: string): TopLevel {
    return new TopLevel(folder, this.hostMounts, this.mostCopiedBytes);
  }

  #showCopy(file: string, at: string): void {
    if (!canCopy(file, this.mostCopiedBytes)) {
      this.bindReadOnly(file, at);
      return;
    }
    const copy = join(this.#newFolder(), 'copy');
    this.#copies.add(copy);
    copyFile(file, copy);
    this.bind(copy, at);
  }

  /** Leaves the mount points in the folder empty. */
  #coverAround(folder: string, below: readonly Root[]): void {
    const upper = this.#newFolder();
    const file = fs.statSync(folder);
    fs.chmodSync(upper, file.mode | 0o700);
    takeOwner(upper, file);
    const isRefused = this.mountsIn(folder).length > 0 && usesUserNamespace();
    const top = isRefused && isReadable(folder) ? this.#topOf(folder) : null;
    this.#addLayers({ source: folder, at: folder, upper, top }, below);
    for (const path of top?.left.filter((one) => !this.hostTypes.has(one)) ?? [])
      if (isFolder(path)) this.#coverAround(path, below);
      else if (isPlainFile(path)) this.#showCopy(path, path);
  }

  #addLayers({ source, at, upper, top }: Overlay, below: readonly Root[]): void {
    const existing = this.shared?.existingViewOf(source, this.hostMounts);
    if (existing) {
      this.bind(existing, at, false);
      return;
    }
    const earlier = below.flatMap(({ mounts }) => mounts.filter((one) => one.source === source));
    const lowest = top?.copyTo(this.#newFolder()) ?? source;
    const written = earlier.flatMap(({ layers }) => layers?.upper ?? []).reverse();
    // The latest has copies of the others already.
    if (this.#liesIn(source) && written.length > 0) {
      this.#seeds.set(upper, written.splice(0)[0]!);
      this.#seed(upper);
    }
    const lower = [...written, lowest];
    const [target, layers] = [join(this.path, at), { lower, upper }];
    const view = this.shared?.viewOf(source, layers, true);
    if (view === null) this.bindReadOnly(source, at);
    else if (view) this.bind(view, at, false);
    else this.mounts.push({ source, target, isFile: false, layers, mayFail: true });
  }

  /** Copies the links of `folder` into `copy`, and visits its files and folders. */
  #forEntries(
    folder: string,
    copy: string,
    except: readonly string[],
    visit: (path: string) => void,
  ): void {
    for (const entry of isReadable(folder) ? fs.readdirSync(folder, { withFileTypes: true }) : []) {
      const path = join(folder, entry.name);
      if (except.includes(path)) continue;
      if (entry.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(path), join(copy, entry.name));
      else if ((entry.isFile() || entry.isDirectory()) && fs.existsSync(path)) visit(path);
    }
  }
}

/** An ordinary user's overlay of `top` cannot change `path` if a folder on the way is not theirs. */
export const isBelowForeign = (path: string, top: string): boolean =>
  !isRoot() &&
  upFrom(path)
    .filter((one) => one !== top && isWithin(one, top) && isFolder(one))
    .map((one) => fs.statSync(one))
    .some(({ uid, gid }) => uid !== process.getuid!() || gid !== process.getgid!());

export const isReadable = (path: string): boolean => permits(path, fs.constants.R_OK);
export const isWritable = (path: string): boolean => permits(path, fs.constants.W_OK);

function permits(path: string, mode: number): boolean {
  try {
    fs.accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}

export function empty(folder: string): void {
  for (const name of fs.readdirSync(folder))
    fs.rmSync(join(folder, name), { recursive: true, force: true });
}

/** Changes with each write. A reproducible build gives all of its results one `mtime`. */
export const versionOfFile = ({ size, mtimeMs, ctimeMs }: fs.Stats): string =>
  `${size} ${mtimeMs} ${ctimeMs}`;
