/** The main packages of Go modules. Each runs from a binary whose build information names it. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { quote } from 'shlex';
import { basename, dirname, join, relative } from '../../../base/paths.ts';
import { commandsIn } from '../../../formats/shell.ts';
import { attempt, isInside, type Repository, unique } from '../repository.ts';
import type { Language, RealLaunch } from './language.ts';
import { commandPath, likeliest } from './places.ts';

const mostBinaryBytes = 500_000_000;

export const goLanguage: Language = {
  programs(repository) {
    const modules = repository.find(/\/go\.mod$/).map((file) => dirname(file));
    const moduleOf = (file: string): string | undefined =>
      modules.findLast((one) => isInside(file, one));
    const sources = repository.find(/(?<!_test)\.go$/);
    const entries = sources.filter((file) =>
      /^package main\b.*^func main\(/ms.test(repository.text(file)),
    );
    return entries.flatMap((entry) => {
      const module = moduleOf(entry);
      if (module === undefined) return [];
      const hasSiblings = entries.some((one) => one !== entry && dirname(one) === dirname(entry));
      return [programOf(repository, module, entry, sources, hasSiblings)];
    });
  },

  startedBy(_, container, commands, programs) {
    const { context } = container;
    const last = commands.at(-1) ?? [];
    const isRun = last[0] === 'go';
    const builds = (isRun ? [last] : container.runs.flatMap(commandsIn)).filter(
      (words) =>
        words.includes('go') && /^(build|install|run)$/.test(words[words.indexOf('go') + 1] ?? ''),
    );
    const outputOf = (words: readonly string[]): string =>
      basename(words.includes('-o') ? words[words.indexOf('-o') + 1]! : words.at(-1)!);
    const build =
      builds.length === 1
        ? builds[0]
        : builds.find((one) => outputOf(one) === basename(last[0] ?? ''));
    const target = isRun
      ? last.slice(2).find((word) => !word.startsWith('-'))
      : build?.findLast((_, at) => build[at - 1] !== '-o' && build[at] !== '-o');
    const path = posix.normalize(`/${target ?? ''}`).replace(/\/(\*\.go|\.\.\.)?$/, '');
    const inContext = programs.filter(({ entry }) => context === null || isInside(entry, context));
    const built = inContext.filter(({ entry }) =>
      path === ''
        ? dirname(entry) === context
        : entry.endsWith(path) || dirname(entry).endsWith(path),
    );
    const fitting = build !== undefined && built.length > 0 ? built : programs;
    const args = isRun ? last.slice(last.indexOf(target!) + 1) : last.slice(1);
    return (fitting === built && built.length === 1 ? built : likeliest(container, fitting)).map(
      (one) => ({
        ...one,
        command: [
          ...one.command,
          ...(/^(air|reflex|CompileDaemon)$/.test(last[0] ?? '') ? [] : args),
        ],
      }),
    );
  },
};

function programOf(
  repository: Repository,
  module: string,
  entry: string,
  sources: readonly string[],
  hasSiblings: boolean,
): RealLaunch {
  const manifest = join(module, 'go.mod');
  const modulePath = /^module\s+"?([^\s"]+)/m.exec(repository.text(manifest))?.[1] ?? '';
  const inFolder = (folder: string): string[] => sources.filter((one) => dirname(one) === folder);
  const files = new Set(hasSiblings ? [entry] : inFolder(dirname(entry)));
  for (const file of files)
    for (const path of repository.text(file).split(`"${modulePath}/`).slice(1))
      for (const one of inFolder(join(module, path.split('"', 1)[0]!))) files.add(one);
  const target = relative(module, hasSiblings ? entry : dirname(entry));
  const parts = (hasSiblings ? entry.slice(0, -3) : dirname(entry)).split('/');
  const name = parts.findLast((part) => !/^(cmd|main|src|app)$/.test(part))!;
  const binary = binaryOf(repository, module, entry, posix.join(modulePath, target));
  const command = `go build -o ${quote(binary ? relative(module, binary) : `bin/${name}`)} ./${target}`;
  return {
    entry,
    name,
    cwd: module,
    command: [commandPath(module, binary ?? join(module, 'bin', name))],
    build: { command, folder: module, isDone: binary !== undefined },
    files: [...files],
    isOptional: true,
  };
}

function binaryOf(
  repository: Repository,
  module: string,
  entry: string,
  importPath: string,
): string | undefined {
  const folders = repository
    .upFrom(dirname(entry))
    .concat(module)
    .flatMap((one) =>
      ['', 'bin', '.bin', 'build', 'build/bin', 'dist', 'out', 'tmp'].map((name) =>
        join(one, name),
      ),
    );
  const executables = unique(folders)
    .flatMap((one) => (attempt(() => readdirSync(one)) ?? []).map((name) => join(one, name)))
    .filter((file) => {
      const stats = attempt(() => statSync(file));
      return stats?.isFile() && (stats.mode & 0o100) > 0 && stats.size < mostBinaryBytes;
    });
  return executables.find((file) => {
    const bytes = attempt(() => readFileSync(file));
    // A binary that was built from files names them, unless its paths were trimmed.
    const paths = [
      entry,
      `./${relative(module, entry)}`,
      importPath.endsWith('.go') ? importPath : `${importPath}/${basename(entry)}`,
    ];
    return bytes?.includes('path\tcommand-line-arguments\n')
      ? paths.some((path) => bytes.includes(`${path}\0`))
      : bytes?.includes(`path\t${importPath}\n`);
  });
}
