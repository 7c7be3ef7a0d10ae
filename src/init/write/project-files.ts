/** Writes files into a project. It never overwrites one, but it adds a section to AGENTS.md. */

import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, nativePath, relative, resolve } from '../../base/paths.ts';
import { gitRoot } from '../../node-runtime/project-root.ts';
import { firstFileIn, foldersAbove } from '../../node-runtime/runtimes/markers.ts';
import { UsageError } from '../../sweep/exit.ts';
import { isElsewhere, packageRoot } from '../../sweep/self.ts';
import type { Draft } from '../draft.ts';
import { isIgnored, isInside } from '../read/repository.ts';
import { installSteps, keptTarball, outsidePackage } from './install-steps.ts';
import { programSteps } from './program-steps.ts';

export type Files = Map<string, string | Uint8Array>;

/** Lines of YAML. `prefix` is the path of the project in its repository. */
export type StepsOf = (prefix: string) => string[];

export const template = (path: string): string =>
  readFileSync(nativePath(join(packageRoot, 'templates', path)), 'utf8');

/** The folder for `.github`. A project that Git ignores is no part of the repository around it. */
export function repositoryOf(project: string): string {
  const above = gitRoot(resolve(project));
  return above === undefined || isIgnored(resolve(project)) ? resolve(project) : above;
}

/** Whether no package of the repository installs Ordeal for `project`. */
function needsGlobalInstall(project: string): boolean {
  if (existsSync(join(project, 'package.json'))) return false;
  const root = repositoryOf(project);
  return (
    isElsewhere ||
    !foldersAbove(resolve(project, 'package.json')).some(
      (one) => isInside(one, root) && firstFileIn(one, ['package.json', 'deno.json', 'deno.jsonc']),
    )
  );
}

/**
 * The workflow, by its path from `project`. GitHub reads it at the root of the repository. It also
 * installs the packages of `folders`, and needs a copy of a tarball from outside the project.
 */
export function workflowFiles(
  project: string,
  folders: readonly string[],
  draft: Draft | StepsOf = () => [],
): Files {
  const root = repositoryOf(project);
  const isGlobal = needsGlobalInstall(project);
  const folder = relative(root, project).replaceAll('\\', '/');
  const inFolder = (path: string): string => (folder ? JSON.stringify(`${folder}/${path}`) : path);
  const lock = `, cache: npm${folder && `, cache-dependency-path: ${inFolder('package-lock.json')}`}`;
  const text = template('.github/workflows/ordeal.yml')
    .replace('jobs:', (jobs) =>
      folder ? `defaults:\n  run:\n    working-directory: ${inFolder('')}\n\n${jobs}` : jobs,
    )
    .replace(/(?<=path: )\w+/g, inFolder)
    .replaceAll(', cache: npm', () => (existsSync(join(project, 'package-lock.json')) ? lock : ''))
    .replaceAll('npx ordeal', isGlobal ? 'ordeal' : 'npx ordeal')
    .replaceAll('- run: npm ci', () =>
      [
        ...installSteps(project, folders, folder, isGlobal),
        ...(typeof draft === 'function' ? draft(folder) : programSteps(draft, folder, isGlobal)),
      ].join('\n      '),
    );
  const name = ['ordeal', ...(folder.match(/\w+/g) ?? [])].join('-');
  const path = relative(project, join(root, `.github/workflows/${name}.yml`)).replaceAll('\\', '/');
  const files: Files = new Map([[path, text]]);
  const tarball = outsidePackage(project)?.path ?? '';
  if (statSync(nativePath(tarball), { throwIfNoEntry: false })?.isFile())
    files.set(keptTarball, readFileSync(nativePath(tarball)));
  return files;
}

/** Empty unless Ordeal is installed from outside the project. */
export function tarballNote(project: string, files: Files): string {
  if (![...files.keys()].some((path) => path.endsWith('.yml'))) return '';
  if (needsGlobalInstall(project) && !existsSync(join(project, keptTarball)))
    return (
      `\nThe workflow installs Ordeal from ${keptTarball}. Copy Ordeal's tarball there.\n` +
      'Commit it (git add -f), and replace it when you upgrade.\n'
    );
  const outside = outsidePackage(project)?.path;
  if (outside === undefined) return '';
  return (
    `\nOrdeal is installed from ${outside}, which a fresh checkout does not have.\n` +
    `The workflow installs the tarball ${keptTarball}${files.has(keptTarball) ? '' : ': make it with npm pack'}. ` +
    'Commit it (git add -f), and replace it when you upgrade.\n'
  );
}

/** Returns a line for each file. `changes` are edited files of the project. Throws a UsageError. */
export function writeFiles(project: string, files: Files, changes: Files): string {
  const lines = [...files.keys(), ...changes.keys()].sort().map((file) => {
    const target = join(project, file);
    try {
      const isNew = !existsSync(target);
      const text =
        changes.get(file) ?? (isNew ? files.get(file) : withSection(target, files.get(file)!));
      if (text === undefined) return `left as it is  ${file}\n`;
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, text, { flag: isNew ? 'wx' : 'w' });
      return `${(isNew ? 'written' : 'added to').padEnd(15)}${file}\n`;
    } catch (error) {
      throw new UsageError(`init: ${file} cannot be written: ${(error as Error).message}`);
    }
  });
  return lines.join('');
}

function withSection(target: string, section: string | Uint8Array): Uint8Array | undefined {
  if (!target.endsWith('AGENTS.md')) return undefined;
  const present = readFileSync(target);
  if (present.includes(String(section).split('\n', 1)[0]!)) return undefined;
  return Buffer.concat([present, Buffer.from(`${present.at(-1) === 10 ? '' : '\n'}\n${section}`)]);
}
