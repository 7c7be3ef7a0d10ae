/** Follows a shell command through scripts and wrappers to the programs that it starts. */

import * as shlex from 'shlex';
import { basename, join, relative, resolve } from '../../../base/paths.ts';
import { anyOf } from '../../../base/patterns.ts';
import { commandsIn, type Env, interpolate } from '../../../formats/shell.ts';
import { isDirectory, isFile } from '../../../node-runtime/loader/package-files.ts';
import { type Fields, fields, type Repository, string } from '../repository.ts';
import { envFileFor } from '../variables/env-file.ts';
import {
  applicationsIn,
  installedCommand,
  mainOf,
  nestEntry,
  packagesIn,
  pathsFor,
  sourceOf,
} from './entries.ts';
import { migrationCommand } from './migration-tools.ts';
import { splitOptions } from './options.ts';

export interface Launch {
  readonly entry: string;
  readonly cwd: string;
  readonly args: readonly string[];
  readonly env: Env;
  readonly envFiles: readonly string[];
  /** Its command replaces references to variables in `envFiles`. */
  readonly expandsEnvFiles?: boolean | undefined;
  /** No container and no start script runs it, so it may be a tool. */
  readonly isOptional?: boolean;
  readonly isSetup: boolean;
}

interface Shell extends Pick<Launch, 'cwd' | 'env' | 'envFiles' | 'expandsEnvFiles'> {
  readonly repository: Repository;
  /** The variables of the container, for `$NAME`. */
  readonly outer: Env;
  /** The command of an installed package counts as a service, which loads the project's code. */
  readonly runsHosts: boolean;
  /** Ends scripts that call each other. */
  readonly budget: { steps: number };
}

const runner = anyOf(
  /^(node|nodejs|bun|deno|nodemon|node-dev|pm2(-runtime)?|forever)$/,
  /^(ts-node(-\w+)*|tsnd|tsx|babel-node|esno|vite-node)$/,
);
const runnerOptions = anyOf(
  /^-[rePxwicC]$/,
  /^--(require|import|(experimental-)?loader|env-file(-if-exists)?|conditions|presets)$/,
  /^--(project|tsconfig|config|exec|ext|extensions|ignore(-watch)?|include|exclude|delay|signal)$/,
);
const setupFile = anyOf(
  /node_modules\/|(migrations?|seeds?)\/(index|run)\.\w+$/i,
  /(migrat|seed|(init|setup|create)[-_.]?(db|database|tables|topic))[^/]*$/,
);
const manager = /^(npm|yarn|pnpm|bun|deno)$/;
const folderOption = /^(-[wCF]|--(workspace|prefix|cwd|dir|filter))$/;
const wrapper =
  /^(npx|bunx|exec|env|cross-env(-shell)?|dotenvx?|env-cmd|dumb-init|tini|nohup|then|else|do)$/;
/** The simulation compiles TypeScript and resolves its paths itself. */
const compilerHook =
  /^(ts-node|tsx|tsconfig-paths|source-map-support|esbuild-register|@swc|@babel)/;

export const plainLaunch = (entry: string, cwd: string): Launch => ({
  entry,
  cwd,
  args: [],
  env: {},
  envFiles: [],
  isSetup: false,
});

export const scriptsOf = (repository: Repository, folder: string): Fields => ({
  ...fields(repository.data(join(folder, 'deno.json')).tasks),
  ...fields(repository.data(join(folder, 'deno.jsonc')).tasks),
  ...fields(repository.manifest(folder).scripts),
});

export const launchesOf = (
  repository: Repository,
  cwd: string,
  command: string,
  outer: Env = {},
  runsHosts = false,
): Launch[] =>
  followText(command, {
    repository,
    cwd,
    outer,
    runsHosts,
    env: {},
    envFiles: [],
    budget: { steps: 500 },
  });

function followText(text: string, start: Shell): Launch[] {
  let shell = start;
  return commandsIn(text).flatMap((command) => {
    const words = command.map((word) => interpolate(word, { ...shell.outer, ...shell.env }));
    const [first, second = ''] = words;
    if (first === 'cd')
      shell = { ...shell, cwd: pathsFor(shell.cwd, second).find(isDirectory) ?? shell.cwd };
    else if (/^(export|set)$/i.test(first!)) shell = words.slice(1).reduce(assign, shell);
    else return follow(words, shell);
    return [];
  });
}

function assign(shell: Shell, word: string): Shell {
  const [, name, value = ''] = /^(\w+)=(.*)/s.exec(word) ?? [];
  return name === undefined ? shell : { ...shell, env: { ...shell.env, [name]: value } };
}

const withFiles = (shell: Shell, paths: readonly string[]): Shell => ({
  ...shell,
  envFiles: [
    ...shell.envFiles,
    ...paths.flatMap((path) => envFileFor(resolve(shell.cwd, path || '.env')) ?? []),
  ],
});

function launch(
  entry: string | undefined,
  args: readonly string[],
  { cwd, env, envFiles, expandsEnvFiles }: Shell,
): Launch[] {
  if (entry === undefined) return [];
  const isSetup = setupFile.test(entry);
  return [{ entry, cwd, args, env, envFiles, expandsEnvFiles, isSetup }];
}

function follow(words: readonly string[], shell: Shell): Launch[] {
  const [first, ...args] = words;
  if (first === undefined || shell.budget.steps-- <= 0) return [];
  if (/^\w+=/.test(first)) return follow(args, assign(shell, first));
  const { repository, cwd } = shell;
  const name = basename(first);
  const migration = migrationCommand(cwd, first, args);
  if (migration !== undefined) return launch(migration.entry, migration.args, shell);
  if (/^dotenvx?$/.test(name)) return followDotenv(args, shell);
  if (wrapper.test(name)) {
    const { values, rest } = splitOptions(args, /^(-[ef]|--file)$/);
    return follow(rest, withFiles(shell, values(/^(-f|--file)$/)));
  }
  if (/^(ba|a|z)?sh$/.test(name)) {
    const { values, rest } = splitOptions(args, /^-\w*c$/);
    return followText(values(/c$/)[0] ?? shlex.join(rest), shell);
  }
  if (/^(concurrently|npm-run-all|run-[ps])$/.test(name))
    return args.flatMap((one) => followPart(one, name === 'concurrently', shell));
  if (/^(nest start|nx (serve|run))$/.test(`${name} ${args[0]}`)) {
    const applications = applicationsIn(repository, cwd);
    const named = args.map((one) => applications.get(one.split(':')[0]!)).find(Boolean);
    return launch(named ?? nestEntry(repository, cwd), [], shell);
  }
  if (manager.test(name)) return followManager(name, args, shell);
  if (runner.test(name)) return followRunner(name, args, shell);
  if (/^(wait|dockerize)/.test(name)) return followWrapped(args, shell);
  if (!/[./]/.test(first)) {
    const program = shell.runsHosts ? installedCommand(cwd, first) : undefined;
    return launch(program, args, shell).map((one) => ({ ...one, isSetup: false }));
  }
  const text = repository.script(pathsFor(cwd, first).find(isFile) ?? '');
  if (/\.[cm]?[jt]s$/.test(first) || /^#!.*node/.test(text))
    return launch(sourceOf(cwd, first), args, shell);
  const started = followText(
    text.replace(/"?\$@"?/g, () => shlex.join(args)),
    shell,
  );
  return started.length > 0 ? started : followWrapped(args, shell);
}

/** dotenv-cli and dotenvx expand references, and let the first file win. */
function followDotenv(args: readonly string[], shell: Shell): Launch[] {
  const [file, variable] = [/^(-[ef]|--env-file)$/, /^(-v|--env)$/];
  const words = args.slice(args[0] === 'run' ? 1 : 0);
  const { values, rest } = splitOptions(words, anyOf(file, variable, /^-c$/));
  const [stage] = values(/^-c$/);
  const staged = stage && stage !== '--' ? [`.${stage}.local`, '.local', `.${stage}`] : ['.local'];
  const files = (values(file).length > 0 ? values(file) : ['.env']).flatMap((path) => [
    ...(stage === undefined ? [] : staged)
      .map((ending) => path + ending)
      .filter((one) => isFile(resolve(shell.cwd, one))),
    path,
  ]);
  const overrides = values(/^(-o|--override|--overload)$/).length > 0;
  const expandsEnvFiles = values(/^--no-expand$/).length === 0;
  const loaded = withFiles({ ...shell, expandsEnvFiles }, overrides ? files : files.reverse());
  return follow(rest, values(variable).reduce(assign, loaded));
}

/** The command among the arguments of a program such as `wait-for-it.sh`. */
function followWrapped(args: readonly string[], shell: Shell): Launch[] {
  const at = args.findIndex((word) =>
    [runner, manager, wrapper, /^(ba)?sh$/].some((one) => one.test(word)),
  );
  return at === -1 ? [] : follow(args.slice(at), shell);
}

/** An argument of `concurrently` or `npm-run-all`: a command, or the name of scripts with `*`. */
function followPart(part: string, takesCommands: boolean, shell: Shell): Launch[] {
  const pattern = part.replace(/^(npm|yarn|pnpm|bun):/, '');
  if (takesCommands && pattern === part) return followText(part, shell);
  return Object.keys(scriptsOf(shell.repository, shell.cwd))
    .filter((name) =>
      pattern.endsWith('*') ? name.startsWith(pattern.replace(/\*+$/, '')) : name === pattern,
    )
    .flatMap((name) => follow(['npm', 'run', name], shell));
}

function followManager(name: string, args: readonly string[], shell: Shell): Launch[] {
  const { repository } = shell;
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const words = args.flatMap((word) =>
    folderOption.test(word.split('=')[0]!) ? word.split('=') : word,
  );
  const at = words
    .slice(0, end)
    .findIndex((word) => folderOption.test(word) || word === 'workspace');
  const [, target] = at === -1 ? [] : words.splice(at, 2);
  const cwd =
    target === undefined
      ? shell.cwd
      : (packagesIn(repository).find((one) =>
          [repository.manifest(one).name, basename(one)].includes(target),
        ) ?? resolve(shell.cwd, target));
  const start = words.findIndex((word) => !/^(-.*|run|run-script|task)$/.test(word));
  const [script = '', ...rest] = words.slice(start).filter((word) => word !== '--');
  const scripts = scriptsOf(repository, cwd);
  if (/^(build|install|clean)\b/.test(script)) return [];
  if (Object.hasOwn(scripts, script))
    return followText(
      `${string(scripts[`pre${script}`])}\n${string(scripts[script])} ${shlex.join(rest)}`,
      { ...shell, cwd },
    );
  return runner.test(name)
    ? followRunner(name, args, shell)
    : follow([script, ...rest], { ...shell, cwd });
}

function followRunner(name: string, words: readonly string[], outer: Shell): Launch[] {
  const { repository, cwd } = outer;
  const isNodemon = name === 'nodemon';
  // Only some runners take a folder after `--watch`.
  const takesFolder = /^(nodemon|ts-node-dev|tsnd)$/.test(name);
  const spelled = words.map((word) => (takesFolder && word === '--watch' ? '-w' : word));
  const { values, rest } = splitOptions(
    spelled.slice(/^(watch|run|start)$/.test(words[0] ?? '') ? 1 : 0),
    runnerOptions,
  );
  const preloads = [
    ...values(/^(-r|--require)$/).map((one) => ['--require', one] as const),
    ...values(/^--import$/).map((one) => ['--import', one] as const),
  ]
    .filter(([, one]) => !compilerHook.test(one))
    .map(
      ([flag, one]) =>
        `${flag} ${one.startsWith('.') ? `./${relative(cwd, sourceOf(cwd, one) ?? resolve(cwd, one))}` : one}`,
    );
  let shell = withFiles(outer, values(/^--env-file/));
  if (preloads.length > 0)
    shell = assign(
      shell,
      `NODE_OPTIONS=${[shell.env.NODE_OPTIONS ?? [], preloads].flat().join(' ')}`,
    );
  if (isNodemon) {
    const config = {
      ...fields(repository.manifest(cwd).nodemonConfig),
      ...repository.data(resolve(cwd, values(/^--config$/)[0] ?? 'nodemon.json')),
    };
    shell = Object.entries(fields(config.env))
      .map(([key, value]) => `${key}=${string(value)}`)
      .reduce(assign, shell);
    const exec = values(/^(-x|--exec)$/)[0] ?? (string(config.exec) || 'node');
    const started = followText(`${exec} ${shlex.join(rest)}`, shell);
    return started.length > 0 ? started : launch(mainOf(repository, cwd), [], shell);
  }
  const [file, ...args] = rest;
  if (
    file === undefined ||
    /ecosystem|(^|\/)wait[-_A-Z]/.test(file) ||
    values(/^--test$/).length > 0
  )
    return [];
  if (file.includes('node_modules/'))
    return follow([/node_modules\/(?:\.bin\/)?([^/]*)/.exec(file)![1]!, ...args], shell);
  return launch(file === '.' ? mainOf(repository, cwd) : sourceOf(cwd, file), args, shell);
}
