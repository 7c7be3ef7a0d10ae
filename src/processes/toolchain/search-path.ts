/** Finds programs as the host's PATH does, so that a process can have a fixed one. */

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { getOrCreate } from '../../base/collections.ts';
import { projectCache } from '../../base/project-cache.ts';
import { Inconclusive } from '../../harness/system.ts';
import { isFolder, upFrom } from '../files/root.ts';
import { findProgram } from '../launch.ts';

export const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** The same under each package manager, and without one. */
export function hostPath(cwd: string): string {
  const ofPackages = upFrom(process.cwd()).map((folder) => join(folder, 'node_modules/.bin'));
  const all = [...ofPackages, ...(process.env.PATH?.split(':') ?? [])];
  return [...new Set(all.map((one) => resolve(cwd, one)))]
    .filter((one) => isFolder(one) && !/node-gyp-bin|\/bun-node-/.test(one))
    .join(':');
}

/** By name, the files that `path` finds and `systemPath` does not. */
export function ownPrograms(path: string): Map<string, string> {
  const [own, usual] = [foldersByName(path), foldersByName(systemPath)];
  const programs = new Map<string, string>();
  for (const [name, folders] of own) {
    if (folders[0] === usual.get(name)?.[0]) continue;
    // A shell also looks on the PATH for a file that it sources, which need not be executable.
    const executable = findProgram(name, '/', folders.join(':'));
    if (executable || !usual.has(name)) programs.set(name, executable ?? join(folders[0]!, name));
  }
  return programs;
}

function foldersByName(path: string): Map<string, string[]> {
  const all = new Map<string, string[]>();
  for (const folder of new Set(
    path
      .split(':')
      .filter(isFolder)
      .map((one) => realpathSync(one)),
  ))
    try {
      for (const name of readdirSync(folder)) getOrCreate(all, name, () => []).push(folder);
    } catch {
      // The user may not read it.
    }
  return all;
}

const questions: [name: RegExp, args: string[], answer: RegExp, suffix: string][] = [
  [/^python[\d.]*$/, ['-ISBc', 'import sys; print(sys.executable)'], /^(\/.*)/, ''],
  [/^java$/, ['-XshowSettings:properties', '-version'], /java\.home = (.*)/, '/bin/java'],
];
/** A file of the project, such as `.python-version`, chooses the interpreter. */
const behindShims = projectCache<string>();

/** The interpreter that a shim of pyenv, jenv or asdf would start. Any other program stays. */
export function withoutShim(program: string, cwd: string): string {
  const question = questions.find(([name]) => name.test(basename(program)));
  if (question === undefined || basename(dirname(program)) !== 'shims') return program;
  return getOrCreate(behindShims, `${program}\0${cwd}`, () => {
    const [, args, answer, suffix] = question;
    const { stdout, stderr, signal } = spawnSync(program, args, { cwd, timeout: 30_000 });
    // Falling back to the shim would make the run depend on the host's load.
    if (signal !== null)
      throw new Inconclusive(
        `${program} did not respond within 30 s: use the interpreter's own path`,
      );
    const found = answer.exec(`${stdout}${stderr}`)?.[1];
    return found && existsSync(found + suffix) ? found + suffix : program;
  });
}
