/** The files that show which runtimes a project is installed, tested or run with. */
import { dirname, isInstalled, join } from '../../base/paths.ts';
import { isFile } from '../loader/package-files.ts';

export const runtimeNames = ['node', 'deno', 'bun'] as const;
export type RuntimeName = (typeof runtimeNames)[number];

export const denoConfigNames = ['deno.json', 'deno.jsonc'];
const markers: Readonly<Record<RuntimeName, readonly string[]>> = {
  node: ['package.json', 'package-lock.json', 'yarn.lock', 'pnpm-lock.yaml'],
  deno: denoConfigNames,
  bun: ['bunfig.toml', 'bun.lock', 'bun.lockb'],
};

/** The folders above a file, nearest first. */
export function foldersAbove(file: string): string[] {
  const folder = dirname(file);
  return folder === file ? [] : [folder, ...foldersAbove(folder)];
}

export const firstFileIn = (folder: string, names: readonly string[]): string | undefined =>
  names.map((name) => join(folder, name)).find(isFile);

/** The runtimes that have a marker in the nearest folder that has any. */
export function markedRuntimes(file: string): RuntimeName[] {
  if (isInstalled(file)) return [];
  for (const folder of foldersAbove(file)) {
    const found = runtimeNames.filter((name) => firstFileIn(folder, markers[name]));
    if (found.length > 0) return found;
  }
  return [];
}

/** The deno.json files above a file, nearest first. A workspace member inherits from its root. */
export const denoConfigsAbove = (file: string): string[] =>
  foldersAbove(file).flatMap((folder) => firstFileIn(folder, denoConfigNames) ?? []);
