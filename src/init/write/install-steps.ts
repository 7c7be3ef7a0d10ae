/** The steps of the generated workflow that install a project in a fresh checkout. */
import { existsSync, readFileSync } from 'node:fs';
import { parse } from 'jsonc-parser';
import { lockFilesOf } from '../../base/lock-files.ts';
import { dirname, join, relative, resolve } from '../../base/paths.ts';

interface Installer {
  /** The action that provides the command. */
  readonly setup?: string;
  readonly frozen: string;
  /** For a package.json that differs from the lock file. */
  readonly updating: string;
}

export interface OutsidePackage {
  readonly section: string;
  readonly path: string;
}

/** Where the project keeps its copy of a tarball from outside. */
export const keptTarball = '.github/ordeal.tgz';

const unlocked: Installer = { frozen: 'npm install', updating: 'npm install' };

const textOf = (folder: string, name: string): string =>
  existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : '';

const manifestOf = (folder: string): Record<string, unknown> =>
  parse(textOf(folder, 'package.json')) ?? {};

/** Where Ordeal was installed from, if a checkout does not have that path. */
export function outsidePackage(project: string): OutsidePackage | null {
  for (const section of ['devDependencies', 'dependencies']) {
    const { ordeal = '' } = (manifestOf(project)[section] ?? {}) as { ordeal?: string };
    const path = /^(?:(?:git\+)?file:|link:|(?=[./]))(.+)/.exec(ordeal)?.[1];
    if (path !== undefined && /^(\.\.|\/|~|\w:)/.test(path))
      return { section, path: resolve(project, path) };
  }
  return null;
}

/**
 * Lines of YAML. `folders` are those of the services, absolute or relative to `project`. `prefix` is
 * the path of `project` in its repository. `isGlobal` installs Ordeal outside the project.
 */
export function installSteps(
  project: string,
  folders: readonly string[],
  prefix: string,
  isGlobal: boolean,
): string[] {
  const root = resolve(project);
  const outside = outsidePackage(root);
  const places = new Set([root, ...folders.map((one) => installFolder(root, resolve(root, one)))]);
  const setups = new Set([...places].flatMap((folder) => installerOf(folder)?.setup ?? []));
  const installs = [...places].flatMap((folder) => {
    const { frozen, updating } = installerOf(folder) ?? unlocked;
    const path = JSON.stringify(join(prefix, relative(root, folder)).replaceAll('\\', '/'));
    if (folder !== root) return [`- run: ${frozen}`, `  working-directory: ${path}`];
    if (isGlobal)
      return [
        `# ${keptTarball} is a committed copy of Ordeal's tarball.`,
        `- run: npm install --global ./${keptTarball}`,
        ...(installerOf(root) === null ? [] : [`- run: ${frozen}`]),
      ];
    if (outside === null) return [`- run: ${frozen}`];
    return [
      `- run: npm pkg set ${outside.section}.ordeal=file:./${keptTarball}`,
      `- run: ${updating}`,
    ];
  });
  return [...[...setups].map((action) => `- uses: ${action}`), ...installs];
}

/** The nearest folder with a lock file, or with a package that is not part of a workspace. */
function installFolder(root: string, folder: string): string {
  if (folder === root || !folder.startsWith(root)) return root;
  if (installerOf(folder) !== null) return folder;
  const above = installFolder(root, dirname(folder));
  const isWorkspace =
    manifestOf(above).workspaces || /^packages:/m.test(textOf(above, 'pnpm-workspace.yaml'));
  return isWorkspace || !existsSync(join(folder, 'package.json')) ? above : folder;
}

/** Among several lock files, `packageManager` decides. */
function installerOf(folder: string): Installer | null {
  const [declared, version] =
    /^(\w+)@([\d.]+)/.exec(String(manifestOf(folder).packageManager))?.slice(1) ?? [];
  const pnpm = `npx --yes pnpm@${declared === 'pnpm' ? version : pnpmVersion(folder)} install`;
  const yarn = textOf(folder, 'yarn.lock').includes('\n__metadata:')
    ? withFlags(
        `YARN_NODE_LINKER=node-modules npx --yes --package @yarnpkg/cli-dist@${declared === 'yarn' ? version : 4} yarn install`,
        '--immutable',
        '--no-immutable',
      )
    : withFlags('npx --yes yarn@1 install', '--frozen-lockfile');
  const all: Record<string, Installer> = {
    npm: withFlags('npm', 'ci', 'install'),
    pnpm: withFlags(pnpm, '--frozen-lockfile', '--no-frozen-lockfile'),
    yarn,
    bun: { setup: 'oven-sh/setup-bun@v2', ...withFlags('bun install', '--frozen-lockfile') },
    deno: {
      setup: 'denoland/setup-deno@v2',
      ...withFlags('deno install --node-modules-dir=auto', '--frozen'),
    },
  };
  const found = Object.entries(all).filter(([name]) =>
    lockFilesOf(name).some((file) => existsSync(join(folder, file))),
  );
  return (found.find(([name]) => name === declared) ?? found[0])?.[1] ?? null;
}

/**
 * The release that has installed the folder, or else one that reads its lock file. pnpm 12 is no
 * default, because it fails on an install script that the project has not approved.
 */
function pnpmVersion(folder: string): string | number {
  const installed = /packageManager\W+pnpm@([\d.]+)/.exec(
    textOf(folder, 'node_modules/.modules.yaml'),
  );
  const lockVersion = /lockfileVersion: '?(\d+)/.exec(textOf(folder, 'pnpm-lock.yaml'))?.[1];
  return installed?.[1] ?? { 5: 7, 6: 8 }[Number(lockVersion)] ?? 10;
}

const withFlags = (command: string, frozen: string, updating = ''): Installer => ({
  frozen: `${command} ${frozen}`,
  updating: `${command} ${updating}`.trim(),
});
