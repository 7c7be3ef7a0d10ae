/**
 * The files that one instance sees. It starts from the project and HOME as they are, at fixed paths
 * and at their own, and what it writes there lasts until the end of the trial.
 */

import { chmodSync, existsSync, lstatSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import type { Launch } from '../../services/commands/wiring.ts';
import type { OwnMachine } from '../../services/machines/schema.ts';
import { cwdOf, findProgram, inheritedEnv, mapTexts, pathsOf } from '../launch.ts';
import type { Workspace } from '../workspace.ts';
import { isFolder, isWithin, Root, resolved, upFrom } from './root.ts';
import { environmentOf, relocated } from './virtual-environment.ts';

export interface FileParts {
  readonly workspace: Workspace;
  readonly machine: string;
  readonly settings: Pick<OwnMachine, 'cwd' | 'mounts'>;
  readonly launches: readonly Launch[];
  readonly nameServer: string;
  /** Whether it writes to the host's project, HOME and /tmp. */
  readonly usesHostFiles: boolean;
  /** Those of the set-up programs, whose files it starts with. */
  readonly below: readonly Root[];
  /** The supervisor gives it a /proc, a /sys and a host name of its own. */
  readonly isSupervised: boolean;
}

const [fixedProject, fixedHome] = ['/ordeal/work/project', '/ordeal/home'];
/** /run has the sockets of the host's databases. */
const temporary = ['/tmp', '/run'];
const mostScriptBytes = 65_536;

export class InstanceFiles {
  readonly root: Root;
  /** Inside the root. */
  readonly cwd: string;
  readonly #parts: FileParts;
  readonly #hostCwd: string;
  readonly #project: string | undefined;
  /** The folders whose writes stay in the root. */
  readonly #private: string[] = [];

  constructor(parts: FileParts) {
    const { workspace, settings, launches, usesHostFiles } = parts;
    const hidden = parts.isSupervised ? ['/proc', '/sys'] : [];
    this.#parts = parts;
    this.#hostCwd = resolved(cwdOf(settings));
    this.#project = usesHostFiles ? undefined : projectOf(this.#hostCwd, launches);
    this.cwd = this.#inside(this.#hostCwd);
    const mounts = Object.entries(settings.mounts ?? {}).map(([at, cwd]) => ({
      at: resolved(resolve(this.#hostCwd, at)),
      source: resolved(cwdOf({ cwd }, this.#hostCwd)),
    }));
    const isInProject = ({ at }: { at: string }): boolean => this.#inside(at) !== at;
    const added = mounts.filter((one) => !isInProject(one) && !existsSync(one.at));
    const own = ['/ordeal', ...temporary, ...hidden, ...added.map(({ at }) => at)];
    this.root = new Root(() => workspace.numberedFolder(), own);
    this.#addTemporary();
    this.#addNames();
    if (!usesHostFiles) this.#addOverlays();
    for (const { source, at } of mounts.filter(isInProject)) this.#add(source, at);
    if (this.#project !== undefined) this.#addFixedProject(this.#project);
    for (const { source, at } of mounts.filter((one) => !isInProject(one))) this.#add(source, at);
  }

  /** With the whole environment, and with the paths that the process sees. */
  placed({ words: [name, ...args], env }: Launch): Launch {
    const program = findProgram(name!, this.#hostCwd, env.PATH) ?? name!;
    const home = this.#parts.usesHostFiles ? {} : { HOME: fixedHome };
    const whole = {
      words: [...this.#interpreterOf(program), program, ...args],
      env: { ...inheritedEnv(), ...home, TMPDIR: '/ordeal/tmp', ...env },
    };
    return mapTexts(whole, (text) => this.#inside(text));
  }

  /** A file that it has written to its copy of the project, which no other instance sees. */
  get written(): string | undefined {
    const upper = this.root.mounts.find((one) => one.layers && one.source === this.#project)?.layers
      ?.upper;
    const isData = (name: string): boolean =>
      !name.endsWith('.pyc') && lstatSync(join(upper!, name)).isFile();
    try {
      return upper && readdirSync(upper, { recursive: true, encoding: 'utf8' }).sort().find(isData);
    } catch {
      // A process in real time may still be changing them.
      return undefined;
    }
  }

  #inside(text: string): string {
    const pattern = this.#project?.replace(/[^\w/]/g, '\\$&');
    return pattern
      ? text.replace(new RegExp(`(?<![\\w./-])${pattern}(?=[/:]|$)`, 'g'), fixedProject)
      : text;
  }

  /** A script of a virtual environment names its interpreter by the project's own path. */
  #interpreterOf(program: string): string[] {
    if (!existsSync(program) || statSync(program).size > mostScriptBytes) return [];
    const [, path = ''] = /^#!(\S+)\n/.exec(readFileSync(program, 'utf8')) ?? [];
    return this.#inside(path) === path ? [] : [path];
  }

  #addTemporary(): void {
    const { launches, usesHostFiles } = this.#parts;
    const { root } = this;
    for (const path of [...temporary, '/ordeal/tmp', '/ordeal/shm'])
      chmodSync(root.folder(path), 0o1777);
    if (isFolder('/dev/shm')) root.bind(root.folder('/ordeal/shm'), '/dev/shm');
    if (usesHostFiles) root.bind('/tmp');
    const texts = launches.flatMap((launch) => pathsOf(launch, this.#hostCwd)).join('\n');
    const isNamed = (path: string): boolean =>
      texts.split(path).some((rest, at) => at > 0 && !/^[\w.-]/.test(rest));
    for (const folder of temporary.filter(isFolder))
      for (const entry of readdirSync(folder, { withFileTypes: true })) {
        const path = join(folder, entry.name);
        if (usesHostFiles && folder === '/tmp') {
          if (entry.isSocket() && !isNamed(path)) root.bind('/dev/null', path);
        } else if (isNamed(path) && existsSync(path)) root.bind(path);
      }
  }

  #addNames(): void {
    const { machine, nameServer, isSupervised } = this.#parts;
    const files = {
      hosts: `127.0.0.1 localhost ${machine} ${isSupervised ? '' : hostname()}\n::1 localhost\n`,
      'resolv.conf': `nameserver ${nameServer}\n`,
      'nsswitch.conf': existsSync('/etc/nsswitch.conf')
        ? readFileSync('/etc/nsswitch.conf', 'utf8').replace(/^hosts:.*/m, 'hosts: files dns')
        : '',
    };
    for (const [name, text] of Object.entries(files)) {
      if (!existsSync(`/etc/${name}`)) continue;
      this.root.write(`/ordeal/etc/${name}`, text);
      this.root.bind(join(this.root.path, 'ordeal/etc', name), resolved(`/etc/${name}`));
    }
  }

  #addOverlays(): void {
    const home = homeOf();
    for (const folder of new Set([home, this.#project].sort())) {
      if (folder === undefined) continue;
      this.root.overlay(folder, this.#parts.below);
      this.#private.push(folder);
    }
    if (home === undefined) this.root.folder(fixedHome);
    else this.#add(home, fixedHome);
  }

  /** `../shared` still leads to what is beside the project. */
  #addFixedProject(project: string): void {
    const parent = dirname(project);
    const { words, env } = this.#parts.launches.at(-1)!;
    const python = environmentOf(findProgram(words[0]!, this.#hostCwd, env.PATH) ?? '/');
    const patch =
      python && isWithin(resolved(python), project) && relocated(python, project, fixedProject);
    if (patch) this.root.overlay(resolved(python), this.#parts.below, resolved(python), [patch]);
    this.#add(project, fixedProject);
    for (const name of temporary.includes(parent) ? [] : readdirSync(parent))
      if (name !== 'project') this.root.link(join(fixedProject, '..', name), join(parent, name));
  }

  #add(source: string, at: string): void {
    const { root } = this;
    if (this.#parts.usesHostFiles || this.#private.some((one) => isWithin(source, one)))
      root.bind(join(root.path, source), at, !isFolder(source));
    else root.overlay(source, this.#parts.below, at);
  }
}

const canBeCovered = (folder: string): boolean =>
  isFolder(folder) && !['/', ...temporary].includes(folder);

const homeOf = (): string | undefined => [resolved(process.env.HOME || '/')].find(canBeCovered);

/** The repository around `cwd`, or else its outermost package. It has each `../` of the settings. */
function projectOf(cwd: string, launches: readonly Launch[]): string | undefined {
  const folders = upFrom(cwd).filter(canBeCovered);
  const has = (name: string) => (folder: string) => existsSync(join(folder, name));
  const top = folders.find(has('.git')) ?? folders.findLast(has('package.json')) ?? cwd;
  const outside = JSON.stringify(launches).match(/(\.\.\/)+/g) ?? [];
  const needed = [relative(cwd, top), ...outside].map((path) => resolve(cwd, path));
  return folders.find((folder) => needed.every((path) => isWithin(path, folder)));
}
