/** Plans the installation of Linux's npm packages, for a host whose own cannot run there. */

import * as fs from 'node:fs';
import { join, resolve } from 'node:path';
import { LOCKS } from 'package-manager-detector/constants';
import { lockFilesOf } from '../../base/lock-files.ts';
import { upFrom } from '../../processes/files/root.ts';
import { UsageError } from '../../sweep/exit.ts';

export interface Installation {
  readonly folder: string;
  readonly lockFile: string;
  readonly command: readonly string[];
  /** Each node_modules that the command may write to. */
  readonly targets: readonly string[];
}

const lockFiles = ['pnpm', 'yarn', 'bun', 'npm'].flatMap(lockFilesOf);

const lockFileIn = (folder: string): string | undefined =>
  lockFiles.find((name) => fs.existsSync(join(folder, name)));

/** For the project around `cwd`, and for Ordeal if that lies elsewhere. */
export function installations(cwd: string, ordeal: string): Installation[] {
  const rootOf = (path: string): string | undefined => upFrom(path).find(lockFileIn);
  const [project, own] = [rootOf(cwd), rootOf(ordeal)];
  if (own === undefined)
    throw new UsageError(
      `--in-container: Linux's packages are installed from a lock file, and no folder above ` +
        `${ordeal} has one of ${lockFiles.join(', ')}: ` +
        'add Ordeal to the project, as with `npm install --save-dev ordeal`',
    );
  return [...new Set([own, project ?? own])].map((folder) => {
    const lockFile = lockFileIn(folder)!;
    const hasMembers =
      manifestOf(folder).workspaces || fs.existsSync(join(folder, 'pnpm-workspace.yaml'));
    const packages = [folder, ...(hasMembers ? membersIn(folder) : [])];
    const targets = packages.map((one) => join(one, 'node_modules'));
    return { folder, lockFile, command: commandFor(folder, lockFile), targets };
  });
}

function commandFor(folder: string, lockFile: string): string[] {
  const name = LOCKS[lockFile]!;
  if (name === 'npm') return ['npm', 'ci', '--no-audit', '--no-fund'];
  const pinned = new RegExp(`^${name}@([\\w.-]+)`).exec(String(manifestOf(folder).packageManager));
  const isBerry = /^__metadata:/m.test(fs.readFileSync(join(folder, lockFile), 'utf8'));
  const source = `${isBerry ? '@yarnpkg/cli-dist' : name}@${pinned?.[1] ?? 'latest'}`;
  // The store of pnpm would otherwise be in the project, because HOME is on another disk.
  const store = name === 'pnpm' ? ['--store-dir', '~/pnpm-store'] : [];
  const frozen = isBerry ? '--immutable' : '--frozen-lockfile';
  return ['npx', '--yes', '--package', source, name, 'install', frozen, ...store];
}

function membersIn(folder: string): string[] {
  return fs
    .readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !/^(\.|node_modules$)/.test(entry.name))
    .map(({ name }) => join(folder, name))
    .filter((one) => lockFileIn(one) === undefined)
    .flatMap((one) => [fs.existsSync(join(one, 'package.json')) ? one : [], membersIn(one)].flat());
}

/** The folders and archives that the package in `folder` depends on by their paths. */
export function linkedPackages(folder: string): string[] {
  const { dependencies, devDependencies } = manifestOf(folder);
  return Object.values({ ...dependencies, ...devDependencies })
    .flatMap((source) => /^(?:file|link|portal):(.+)/.exec(String(source))?.[1] ?? [])
    .map((path) => resolve(folder, path))
    .filter((path) => fs.existsSync(path));
}

function manifestOf(folder: string): Record<string, object | undefined> {
  try {
    return { ...JSON.parse(fs.readFileSync(join(folder, 'package.json'), 'utf8')) };
  } catch {
    // The package manager reports a damaged file.
    return {};
  }
}
