/**
 * What a process sees of HOME: its toolchains, and the paths that the scenario names. The rest has
 * the user's keys and other projects.
 */

import { existsSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Launch } from '../../services/commands/wiring.ts';
import { findProgram, inheritedEnv } from '../launch.ts';
import { isFolder, isPlainFile, isReadable, isWithin, resolved, upFrom } from './root.ts';
import { pathsIn } from './writable-folders.ts';

/** Packages and versions that a toolchain finds by itself. Its logins lie beside them. */
const ofToolchains = [
  '.local/lib .local/share/uv/python .local/share/virtualenvs .virtualenvs .python-version',
  '.cache/uv .cache/pypoetry/virtualenvs .tool-versions .local/share/mise/installs',
  '.m2/repository .m2/wrapper .gradle/caches .gradle/wrapper .gradle/jdks .ivy2/cache',
  'go/pkg/mod .cache/go-build .rustup .cargo/registry .nuget/packages .gem/ruby .local/share/gem',
  '.cache/deno .cache/node/corepack .local/share/pnpm/store .yarn/berry/cache',
].flatMap((line) => line.split(' '));
/** Beside a folder of programs, these mark an installation, such as ~/.pyenv or a JDK. */
const ofInstallation = ['lib', 'libexec', 'versions', 'installs', 'tools'];
/** The folders that these variables name have logins or other programs' data too. */
const notShown = /^(PATH|HOME|XDG_CACHE_HOME|CARGO_HOME|PYENV_DIR)$/;
/** Scripts and jars, which load other files from their folder. */
const code = /\.(jar|py|rb|php|sh|dll|[cm]?[jt]s)$/;
const mostLinks = 40;

/**
 * `shown` are the outermost files and folders in `home` that an instance sees, without the project.
 * `empty` are the folders in which it may create a file that it names. `settings` has the arguments
 * and variables of all machines.
 */
export function shownInHome(
  home: string,
  cwd: string,
  launches: readonly Launch[],
  settings: string,
): { shown: string[]; empty: string[] } {
  const given = process.env.HOME || home;
  /** HOME itself may be reached through a link. */
  const inHome = (path: string): string =>
    isWithin(path, given) ? join(home, path.slice(resolve(given).length)) : path;
  const isInside = (path: string): boolean => path !== home && isWithin(path, home);
  const installationOf = (folder: string): string => {
    const parent = dirname(folder);
    const isOwn = isInside(parent) && parent !== join(home, '.local');
    return isOwn && ofInstallation.some((name) => isFolder(join(parent, name))) ? parent : folder;
  };

  const shell = inheritedEnv();
  const searched = [shell.PATH, ...launches.map(({ env }) => env.PATH)]
    .flatMap((path) => path?.split(':') ?? [])
    .map((folder) => inHome(resolve(cwd, folder)))
    .filter(isInside);
  const links = searched.flatMap(linksIn);
  const commandWords = launches.flatMap(({ words }) => words.join(' ').split(/[^\w.+-]+/));
  const programs = [
    ...launches.flatMap(({ words, env }) =>
      [words[0]!, 'python3', 'java', 'node'].flatMap(
        (one) => findProgram(one, cwd, env.PATH) ?? [],
      ),
    ),
    ...[shell.VIRTUAL_ENV ?? '.venv', '.venv', 'venv'].map((one) =>
      resolve(cwd, one, 'bin/python'),
    ),
    ...links.filter((path) => commandWords.includes(basename(path))),
  ];
  const toolchains = programs
    .flatMap((path) => hopsOf(path))
    .map(inHome)
    .map((path) => (dirname(path) === home ? path : installationOf(dirname(path))));

  const own = launches.flatMap(({ words, env }) => [...words.slice(1), ...Object.values(env)]);
  const variables = Object.entries(shell).flatMap(([name, one]) =>
    notShown.test(name) ? [] : one,
  );
  const texts = [settings, ...own, ...variables].join('\n');
  const named = [
    ...pathsIn(texts.replace(/(?<![\w/])(~|\$HOME|\/ordeal\/home)(?=\/)/g, () => home)),
    ...(texts.match(/(?<![\w/.])\.\.\/[^\s:;,'"]+/g) ?? []),
    ...own.filter((text) => text.startsWith('/') && existsSync(text)),
  ].map((path) => inHome(resolve(cwd, path)));
  const isCode = (path: string): boolean => code.test(path) && existsSync(path);

  const all = [
    ...ofToolchains.map((path) => join(home, path)),
    ...searched.map(installationOf),
    ...toolchains,
    ...links.flatMap((path) => hopsOf(path)).map(inHome),
    ...modulesOf(cwd),
    ...named.map((path) => (isCode(path) && isInside(dirname(path)) ? dirname(path) : path)),
  ]
    .filter((path) => isFolder(path) || isPlainFile(path))
    .flatMap((path) => [path, resolved(path)])
    .filter((path) => isInside(path) && resolved(path) !== home);
  return {
    shown: [...new Set(all)].filter(
      (path) => !upFrom(dirname(path)).some((it) => all.includes(it)),
    ),
    empty: named
      .filter((path) => !existsSync(path))
      .map(dirname)
      .filter((one) => isInside(one) && isFolder(one)),
  };
}

/** The folders from which Node loads packages, and the packages that are linked there. */
function modulesOf(start: string): string[] {
  const found = new Set([start]);
  for (const one of found)
    for (const folder of upFrom(one).map((parent) => join(parent, 'node_modules'))) {
      if (found.has(folder) || !isFolder(folder) || !isReadable(folder)) continue;
      found.add(folder);
      const scopes = readdirSync(folder).filter((name) => name.startsWith('@'));
      for (const link of ['', ...scopes].flatMap((scope) => linksIn(join(folder, scope))))
        if (!isWithin(resolved(link), folder)) found.add(resolved(link));
    }
  return [...found].slice(1);
}

const linksIn = (folder: string): string[] =>
  (isFolder(folder) && isReadable(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
    .filter((entry) => entry.isSymbolicLink())
    .map(({ name }) => join(folder, name));

/** A program, and each file to which its links lead. */
function hopsOf(path: string, left = mostLinks): string[] {
  if (left === 0 || !isPlainFile(path)) return [];
  if (!lstatSync(path).isSymbolicLink()) return [path, resolved(path)];
  return [path, ...hopsOf(resolve(resolved(dirname(path)), readlinkSync(path)), left - 1)];
}
