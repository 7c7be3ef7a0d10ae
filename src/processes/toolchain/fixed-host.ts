/**
 * Gives a supervised process the same variables and toolchain paths on every host. Even the length
 * of a text shifts a heap or the counters of a JIT compiler, and with them the run.
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Launch } from '../../services/commands/wiring.ts';
import { fixedHome, fixedProject, type InstanceFiles } from '../files/instance-files.ts';
import { isReadable, isWithin, resolved } from '../files/root.ts';
import { findProgram, inheritedEnv } from '../launch.ts';
import { hostPath, ownPrograms, systemPath, withoutShim } from './search-path.ts';
import { environmentOf, isEnvironment, relocate } from './virtual-environment.ts';

const fixedUser = 'ordeal';
const [links, javaHome] = ['/ordeal/bin', '/ordeal/java-home'];
const mostScriptBytes = 65_536;

/** Not every processor can hide RDRAND and RDSEED from a program. */
export const hiddenRandomness = { OPENSSL_ia32cap: '~0x4000000000000000:~0x40000' };

const fixedEnv = {
  // The last two folders have the programs that are installed during the trial.
  PATH: `${links}:${systemPath}:/ordeal/venv/bin:${fixedProject}/node_modules/.bin`,
  LANG: 'C.UTF-8',
  TZ: 'UTC',
  USER: fixedUser,
  LOGNAME: fixedUser,
  ...hiddenRandomness,
};

/** A variable that only repeats its default below HOME is left out. */
const defaults: Record<string, string> = {
  HOME: '',
  PYENV_ROOT: '.pyenv',
  GOPATH: 'go',
  CARGO_HOME: '.cargo',
  RUSTUP_HOME: '.rustup',
  XDG_CACHE_HOME: '.cache',
};
const notInherited = /^(LC_\w+|JAVA_HOME|VIRTUAL_ENV|PYENV_(SHELL|VIRTUAL\w+))$/;

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();
/** In /usr, `lib/modules` is the folder of the kernel's modules. */
const isJdk = (folder: string): boolean => isFile(join(folder, 'lib/modules'));
const jdkOf = (program: string): string | undefined =>
  [dirname(dirname(resolved(program)))].find(isJdk);

/** A server such as PostgreSQL names an account after the real user, and clients log in as USER. */
export const userOf = (hasOwnServer: boolean): string =>
  (hasOwnServer && process.env.USER) || fixedUser;

export class FixedHost {
  /** The variables of the shell that its commands have got, and that another host may not have. */
  readonly inherited: Record<string, string> = {};
  readonly #files: InstanceFiles;
  readonly #path: string;
  readonly #env: Record<string, string> = { ...fixedEnv };

  /** Without `inherits`, the shell's variables have no effect. */
  constructor(files: InstanceFiles, launches: readonly Launch[], inherits: boolean, user: string) {
    Object.assign(this.#env, { USER: user, LOGNAME: user });
    if (user !== fixedUser) this.inherited.USER = user;
    this.#files = files;
    this.#path = inherits ? hostPath(files.hostCwd) : systemPath;
    const shell = inherits ? inheritedEnv() : {};
    const { env } = launches.at(-1)!;
    const own = launches.toReversed().map((launch) => this.#commandOf(launch)[0]!);
    const usual = ['python3', 'python', 'java'].flatMap(
      (name) => findProgram(name, files.hostCwd, env.PATH ?? this.#path) ?? [],
    );
    const nearby = [shell.VIRTUAL_ENV ?? '.venv', '.venv', 'venv'].map((one) =>
      resolve(files.hostCwd, one),
    );
    const programs = [...own, ...usual];
    this.#addEnvironments([...programs.flatMap((one) => environmentOf(one) ?? []), ...nearby]);
    const hasJdk = this.#addJdks(
      programs.flatMap((one) => jdkOf(one) ?? []),
      shell.JAVA_HOME,
    );
    for (const [name, path] of ownPrograms(this.#path))
      files.root.link(`${links}/${name}`, files.toolInside(path));
    for (const [name, given] of Object.entries(shell)) {
      const value = files.toolInside(given);
      const isDefault = name in defaults && value === join(fixedHome, defaults[name]!);
      if (!(name in fixedEnv || name in env || notInherited.test(name) || isDefault))
        this.inherited[name] = value;
    }
    // A start script or a tool such as uv acts on whether these two are set. A service does not.
    const [program] = own as [string];
    const isInterpreter = jdkOf(program) || basename(program).startsWith('python');
    const isService = isInterpreter || (!isScript(program) && isWithin(program, files.hostCwd));
    const environment = environmentOf(program);
    if (environment) this.#env.VIRTUAL_ENV = files.toolInside(environment);
    else if (shell.VIRTUAL_ENV && !isService)
      this.inherited.VIRTUAL_ENV = files.toolInside(shell.VIRTUAL_ENV);
    // A link to nothing must not hide a java on the PATH.
    if (isService && (hasJdk || !findProgram('java', '/', this.#path)))
      this.#env.JAVA_HOME = javaHome;
    else if (shell.JAVA_HOME) this.inherited.JAVA_HOME = javaHome;
  }

  /** Uses the host's PATH folders instead of links, so that a script finds the files beside it. */
  useHostPath(): void {
    this.inherited.PATH = this.#files.toolInside(this.#path);
    this.#env.PATH = fixedEnv.PATH.replace(links, () => this.inherited.PATH!);
  }

  /** With the whole environment, and with the paths that the process sees. */
  placed(launch: Launch): Launch {
    const command = this.#commandOf(launch).map((path) => this.#files.toolInside(path));
    const words = [...command, ...launch.words.slice(1)];
    return this.#files.placed({ words, env: launch.env }, { ...this.inherited, ...this.#env });
  }

  /** The program on the host, after its interpreter if that is in a virtual environment. */
  #commandOf({ words: [name], env }: Launch): string[] {
    const { hostCwd } = this.#files;
    const found = findProgram(name!, hostCwd, env.PATH ?? this.#path);
    if (found === undefined) return [name!];
    const choosesVersion = Object.keys(env).some((one) =>
      /^(PATH$|(PYENV|JENV|ASDF|MISE)_)/.test(one),
    );
    // A shim runs on the host, so it must come from the user's own PATH.
    const program = choosesVersion || name!.includes('/') ? found : withoutShim(found, hostCwd);
    if (jdkOf(program)) return [resolved(program)];
    const interpreter = isScript(program) && /^#!(\S+)\n/.exec(readFileSync(program, 'utf8'))?.[1];
    const all = interpreter && environmentOf(interpreter) ? [interpreter, program] : [program];
    return all.map((path) => join(resolved(dirname(path)), basename(path)));
  }

  #addEnvironments(folders: readonly string[]): void {
    const files = this.#files;
    const all = [...new Set(folders.filter(isEnvironment).map(resolved))];
    for (const [at, folder] of all.filter((one) => !isWithin(files.hostCwd, one)).entries()) {
      const patch = files.move(folder, `/ordeal/venv${at || ''}`) && files.root.patchOf(folder);
      if (patch) relocate(folder, patch, (text) => files.toolInside(text));
    }
  }

  /** JAVA_HOME is a link, so it has one value. Returns whether that leads anywhere. */
  #addJdks(found: readonly string[], given: string | undefined): boolean {
    const files = this.#files;
    const homes = [...found, ...(given ? [resolved(resolve(given))] : [])];
    for (const [at, folder] of [...new Set(homes.filter(isJdk))].entries()) {
      const fixed = `/ordeal/jdk${at || ''}/home`;
      // The JDK of conda has its libraries beside it.
      if (files.move(folder, fixed)) files.linkSiblings(folder, fixed);
    }
    const home = homes.at(-1);
    if (home) files.root.link(javaHome, files.toolInside(home));
    return home !== undefined;
  }
}

const isScript = (path: string): boolean =>
  isFile(path) &&
  isReadable(path) &&
  statSync(path).size <= mostScriptBytes &&
  readFileSync(path, 'utf8').startsWith('#!');
