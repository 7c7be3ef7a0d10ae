/** The directory, program and variables of a `command`. */

import { accessSync, constants, existsSync, realpathSync, statSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { InvalidInputError } from '../harness/scenario/input-error.ts';
import type { CommandMachine } from '../services/commands/runner.ts';
import { type Launch, launchOf } from '../services/commands/wiring.ts';
import type { HasMachines, OwnMachine } from '../services/context/machines.ts';
import { foreignProgramProblem } from './container/foreign-program.ts';
import { containerHost, useContainer } from './container/host.ts';
import { isWithin, upFrom } from './files/root.ts';
import { loopback } from './ports.ts';
import { isRoot, otherUserOf, userProblem } from './user.ts';

/** What finds a toolchain. Any other variable of the shell could lead to production. */
const inherited = [
  /^(PATH|HOME|USER|LOGNAME|LANG|LC_\w+|TZ|(DY)?LD_LIBRARY_PATH|XDG_CACHE_HOME|CONDA_PREFIX)$/,
  /^(JAVA_HOME|CLASSPATH|VIRTUAL_ENV|PYTHON(PATH|HOME|USERBASE)|PYENV_\w+|NODE_PATH|DENO_DIR)$/,
  /^(GO(ROOT|PATH|CACHE|MODCACHE|FLAGS)|DOTNET_ROOT|GEM_(HOME|PATH)|(CARGO|RUSTUP)_HOME)$/,
];

export const inheritedEnv = (): Record<string, string> =>
  Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value = '']) =>
      inherited.some((one) => one.test(name)) ? [[name, value]] : [],
    ),
  );

export const cwdOf = ({ cwd = '.' }: Pick<OwnMachine, 'cwd'>, project = '.'): string =>
  String(cwd).startsWith('file:') ? fileURLToPath(String(cwd)) : resolve(project, String(cwd));

/** The absolute path of a program. The runtimes differ in how they look for it. */
export function findProgram(
  name: string,
  cwd: string,
  path = process.env.PATH,
): string | undefined {
  const folders = name.includes('/') ? ['.'] : (path ?? '').split(delimiter);
  return folders.map((folder) => resolve(cwd, folder, name)).find(isExecutable);
}

/** A program of the system, which need not be on the user's PATH. */
export const findTool = (name: string): string | undefined =>
  findProgram(name, '/', `${process.env.PATH}:/usr/bin:/usr/sbin:/bin:/sbin`);

/** The texts in which a launch can name a file, and where the links among its files lead. */
export function pathsOf({ words, env }: Launch, cwd: string): string[] {
  const files = [
    ...upFrom(cwd),
    ...upFrom(findProgram(words[0]!, cwd, env.PATH) ?? cwd),
    ...words.map((word) => resolve(cwd, word)),
    ...upFrom(cwd).map((folder) => join(folder, 'node_modules')),
  ].filter((path) => existsSync(path));
  const texts = [...words, ...Object.values({ ...inheritedEnv(), ...env })];
  return [...texts, ...files, ...files.map((path) => realpathSync(path))];
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Throws InvalidInputError for a command that cannot start. */
export function checkCommands({ machines }: HasMachines): void {
  for (const [name, settings] of Object.entries(machines)) {
    const isOfHost = settings.command && settings.image === undefined;
    const [problem] = isOfHost ? problemsOf(settings, cwdOf(settings)) : [];
    if (problem !== undefined) throw new InvalidInputError(`machines.${name}.${problem}`);
  }
}

function* problemsOf(settings: OwnMachine, cwd: string): Iterable<string> {
  if (process.platform === 'win32')
    yield `command: it needs POSIX signals: ${useContainer}, or run Ordeal in WSL`;
  if (!statSync(cwd, { throwIfNoEntry: false })?.isDirectory())
    yield `cwd: ${cwd} is not a directory: correct it`;
  const user = otherUserOf(settings);
  const problem = user && userProblem(user);
  if (problem) yield `user: ${problem.join(': ')}`;
  if (settings.user !== undefined && isRoot() && user === undefined)
    yield `user: /etc/passwd has no user "${settings.user}": use one that exists, such as nobody`;
  for (const [at, source] of Object.entries(settings.mounts ?? {}))
    if (!existsSync(cwdOf({ cwd: source }, cwd)))
      yield `mounts: ${cwdOf({ cwd: source }, cwd)} does not exist: correct or remove ${at}`;
  const isMounted = (path: string): boolean =>
    Object.keys(settings.mounts ?? {}).some((at) => isWithin(resolve(cwd, path), resolve(cwd, at)));
  const commands = { command: settings.command, 'server.prepare': settings.server?.prepare };
  for (const [field, [program, ...args] = []] of Object.entries(commands)) {
    if (program === undefined || program.includes('{{') || isMounted(program)) continue;
    const { PATH = process.env.PATH } = launchOf(settings).env;
    const found = findProgram(program, cwd, PATH);
    if (found === undefined) {
      const place = program.includes('/') ? `an executable file in ${cwd}` : 'on the PATH';
      const remedy = program.includes(' ')
        ? 'list each argument separately'
        : containerHost
          ? 'provide it in the container, or give the machine an `image` (ordeal docs containers)'
          : 'install or build it';
      const searched = program.includes('/') ? '' : `. It was looked for in ${PATH}`;
      yield `${field}: "${program}" is not ${place}: ${remedy}${searched}`;
    }
    const foreign = containerHost && found && foreignProgramProblem(found);
    if (foreign) yield `${field}: ${found} ${foreign}`;
    const main = args[args.indexOf('-jar') + 1] ?? '';
    const isScript = /^[\w./][\w./-]*\.(jar|py|[cm]?[jt]s)$/.test(main);
    if (isScript && !isMounted(main) && !statSync(resolve(cwd, main), { throwIfNoEntry: false }))
      yield `${field}: ${resolve(cwd, main)} does not exist: build it, or set cwd`;
  }
}

export const mapTexts = ({ words, env }: Launch, change: (text: string) => string): Launch => ({
  words: words.map(change),
  env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, change(value)])),
});

/** Replaces `{{address}}` and `{{address:machine}}`. */
export const withAddresses = (launch: Launch, addressOf: (machine?: string) => string): Launch =>
  mapTexts(launch, (text) =>
    text.replace(/\{\{address(?::([\w-]+))?\}\}/g, (_, name) => addressOf(name)),
  );

/**
 * `server.prepare`, if there is one, and the command. Addresses are still the simulated ones. A
 * process on the host's network cannot listen on the ports in `moved`; for another it is null.
 */
export function launchesOf(
  { settings, defaultEnv }: CommandMachine,
  moved: readonly number[] | null,
): Launch[] {
  const own = launchOf(settings);
  const { MACHINE = '', INSTANCE = '' } = defaultEnv;
  const isImage = settings.image !== undefined;
  // An entry script acts on variables such as PGHOST.
  const hasDefaults = moved !== null || (settings.defaultEnv ?? !(isImage && settings.server));
  const listening = !isImage && {
    HOST: loopback,
    SERVER_ADDRESS: loopback,
    PORT: '{{port}}',
    SERVER_PORT: '{{port}}',
  };
  const env: Record<string, string> = {
    // Otherwise a crash loses the output that explains it.
    PYTHONUNBUFFERED: '1',
    ...(hasDefaults ? { ...listening, ...defaultEnv } : { MACHINE, INSTANCE }),
    ...own.env,
  };
  for (const name of ['PORT', 'SERVER_PORT'])
    if (moved?.includes(Number(env[name]))) env[name] = '{{port}}';
  return [settings.server?.prepare, own.words]
    .filter((words) => words !== undefined)
    .map((words) =>
      mapTexts({ words, env }, (text) => text.replaceAll('{{brokers}}', defaultEnv.BROKERS ?? '')),
    );
}
