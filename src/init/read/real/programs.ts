/** Finds the Java, Python and Go programs of a repository, which run as real processes. */

import { basename, dirname, join } from '../../../base/paths.ts';
import { commandsIn, type Env, interpolate } from '../../../formats/shell.ts';
import { isDirectory, isFile } from '../../../node-runtime/loader/package-files.ts';
import { signs } from '../../signs.ts';
import { type Container, containerOf } from '../containers/container.ts';
import type { Code } from '../programs/code.ts';
import { containerEnv, type Program } from '../programs/programs.ts';
import { isInside, type Repository, unique } from '../repository.ts';
import { goLanguage } from './go.ts';
import { javaLanguage } from './java.ts';
import type { RealLaunch } from './language.ts';
import { commandPath, hostPathsOf } from './places.ts';
import { pythonLanguage } from './python.ts';

const languages = [javaLanguage, pythonLanguage, goLanguage];
const workingDirectory = /\$\(pwd\)|`pwd`|\$PWD\b|\$\{PWD\}/g;
const mostFiles = 2_000;
const mostLoosePrograms = 8;
/** These describe the container's toolchain. */
const ofContainer = /^(JAVA_HOME|VIRTUAL_ENV|GO(ROOT|PATH|CACHE|FLAGS)|(PIP|POETRY|UV)_\w+)$/;

/** `containers` are those that run neither a server nor a Node program. */
export function findRealPrograms(
  repository: Repository,
  containers: readonly Container[],
): Program[] {
  const unlisted = repository
    .find(/\/Dockerfile$/)
    .filter((file) => !containers.some(({ dockerfile }) => dockerfile === file))
    .map((file) => dirname(file))
    .map((context) => containerOf(repository, basename(context), context, { build: { context } }));
  const all = languages.flatMap((language) => {
    const loose = language.programs(repository);
    const found: Program[] = [];
    for (const container of [...containers, ...unlisted]) {
      const { commands, exported } = commandsOf(repository, container);
      const launches = language.startedBy(repository, container, commands, loose);
      const isListed = containers.includes(container);
      for (const launch of launches) {
        const isRepeated = found.some(
          (one) =>
            one.entry === launch.entry &&
            (!isListed ||
              (String(one.command) === String(launch.command) &&
                (one.isSetup || one.container!.folder !== container.folder))),
        );
        const isAlone = launches.filter((one) => !one.isSetup).length === 1 && !launch.isSetup;
        const name = isAlone
          ? container.name
          : `${container.name}-${launch.isSetup ? 'setup' : launch.name}`;
        if (!isRepeated)
          found.push(programOf(repository, { ...launch, name }, container, exported));
      }
    }
    // Beside a container's Python or Go program, the other files are its modules and tools.
    const rest = loose.filter(
      ({ entry, isOptional }) =>
        !found.some(
          (one) =>
            one.entry === entry ||
            (isOptional && containers.includes(one.container!) && isInside(entry, one.cwd)),
        ),
    );
    return [...found, ...rest.map((one) => programOf(repository, one, null))];
  });
  // A gateway or a service registry takes no part in a flow, and a JVM is expensive.
  const isNeeded = ({ code, isSetup }: Program): boolean =>
    isSetup || code.imported.size > 0 || code.text.includes('@EnableConfigServer');
  const needed = all.filter((one) => isNeeded(one) && one.container?.replicas !== 0);
  const loose = needed.filter(({ container, obstacle }) => container === null && !obstacle);
  return [
    ...needed.filter(({ container }) => container !== null),
    ...loose.slice(0, mostLoosePrograms),
    ...needed.filter(({ container, obstacle }) => container === null && obstacle),
  ];
}

/** The program of `init --command`, with what the repository says about the one that it starts. */
export function programFor(
  repository: Repository,
  found: readonly Program[],
  command: readonly string[],
): Program[] {
  const { root } = repository;
  const services = found.filter((one) => !one.isSetup);
  const named = services.filter((one) =>
    command.some(
      (word) =>
        /[./]/.test(word) &&
        !/python/.test(basename(word)) &&
        [one.entry, ...(one.command ?? [])].some((own) => basename(own) === basename(word)),
    ),
  );
  const startable = services.filter(({ obstacle }) => !obstacle);
  const likely = startable.length > 0 ? startable : services;
  const [known] = named.length > 0 || likely.length > 1 ? named : likely;
  const plain = {
    entry: join(root, 'package.json'),
    cwd: root,
    name: 'service',
    command,
    files: [],
  };
  const program = known ?? programOf(repository, plain, null);
  return [
    {
      ...program,
      cwd: root,
      command,
      build: program.build && { ...program.build, isDone: true },
      isOptional: false,
    },
  ];
}

function programOf(
  repository: Repository,
  { files, ...launch }: RealLaunch,
  container: Container | null,
  exported: Env = {},
): Program {
  const imageEnv = Object.entries(container?.imageEnv ?? {}).filter(
    ([name]) => !ofContainer.test(name),
  );
  return {
    ...launch,
    isSetup: launch.isSetup ?? false,
    args: [],
    env: container === null ? {} : { ...pathVariables(container, launch.cwd), ...exported },
    envFiles: [],
    container,
    imageEnv: Object.fromEntries(imageEnv),
    manifestEnv: {},
    code: codeOf(repository, files),
  };
}

/** A client of a server counts as an import of its npm package, so that it is wired alike. */
function codeOf(repository: Repository, all: readonly string[]): Code {
  const files = all.slice(0, mostFiles);
  const text = files.map((file) => repository.text(file)).join('\n');
  const clients = signs.filter(({ clients }) => clients?.test(text));
  const imported = new Set(clients.map(({ packages }) => packages[0]!));
  return { files, text, imported, listed: imported };
}

/** The variables that hold paths of the container, with those of the repository. */
function pathVariables(container: Container, cwd: string): Env {
  const hostPath = (path: string): string | undefined =>
    hostPathsOf(container, path).find((one) => isFile(one) || isDirectory(one));
  const pairs = Object.entries(containerEnv(container)).flatMap(([name, value]) => {
    if (!/PATH$|FILE$|DIR$|CONFIG/.test(name) || name === 'PATH') return [];
    const paths = value
      .split(':')
      .flatMap((path) => (path.startsWith('/') && hostPath(path)) || []);
    return paths.length === 0
      ? []
      : [
          [
            name,
            unique(paths)
              .map((one) => commandPath(cwd, one))
              .join(':'),
          ],
        ];
  });
  return Object.fromEntries(pairs);
}

/**
 * The simple commands of a container, through `sh -c`, its shell scripts and wrappers that wait, and
 * the variables that those export.
 */
function commandsOf(
  repository: Repository,
  container: Container,
): { commands: string[][]; exported: Env } {
  const exported: Env = {};
  const env = repository.secrets.hideAll(containerEnv(container));
  const expand = (text: string, depth: number): string[][] =>
    commandsIn(interpolate(text.replace(workingDirectory, '.'), env)).flatMap((words) =>
      follow(words, depth),
    );
  const follow = (words: readonly string[], depth: number): string[][] => {
    const [program = '', ...args] = words;
    if (depth > 5 || words.length === 0) return [];
    if (program === 'export') {
      // A value that a command computes is not known.
      for (const word of args) {
        const [, name, value] = /^(\w+)=([^$`]+)$/.exec(word) ?? [];
        if (name !== undefined) exported[name] = value!;
      }
      return [];
    }
    if (/^(exec|env|then|do|else|tini|dumb-init|--|\w+=.*)$/.test(basename(program)))
      return follow(args, depth);
    if (/^(ba|a|da)?sh$/.test(basename(program)))
      return /^-\w*c$/.test(args[0] ?? '') ? expand(args[1] ?? '', depth + 1) : follow(args, depth);
    if (args.includes('--') && /wait|dockerize/.test(program))
      return follow(args.slice(args.indexOf('--')), depth);
    if (!program.endsWith('.sh')) return [[...words]];
    const file =
      hostPathsOf(container, program).find(isFile) ??
      container.mounts.map(({ from }) => from).find((one) => basename(one) === basename(program));
    // A script usually ends by running its arguments.
    return [...expand(repository.text(file ?? ''), depth + 1), ...follow(args, depth + 1)];
  };
  const all = expand(container.command, 0);
  return { commands: all.filter(([program]) => !/^(fi|done|\$@|wait)$/.test(program!)), exported };
}
