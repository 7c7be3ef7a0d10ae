/** The source files that an entry reaches, and the packages that they use. */
import { statSync } from 'node:fs';
import { join } from '../../../base/paths.ts';
import { mapped, packageOf, resolveForDeno } from '../../../node-runtime/deno/resolve.ts';
import { isDirectory } from '../../../node-runtime/loader/package-files.ts';
import { foldersAbove } from '../../../node-runtime/runtimes/markers.ts';
import { allImports, codeOf } from '../../../node-runtime/runtimes/user-files.ts';
import { isUserFile } from '../../../node-runtime/source/sites.ts';
import type { Signs } from '../project.ts';
import { attempt, fields, type Repository, unique } from '../repository.ts';
import { mainOf, packagesIn, sourceOf } from './entries.ts';

export interface Code {
  readonly files: readonly string[];
  /** All files in one text. */
  readonly text: string;
  readonly imported: ReadonlySet<string>;
  /** The `dependencies` of the packages that the files belong to. */
  readonly listed: ReadonlySet<string>;
}

const maxFiles = 3000;
const maxFileBytes = 500_000;

/** Follows imports into the project's other packages, even if they are not installed or built. */
export function readCode(repository: Repository, entry: string): Code {
  const packages = new Map(
    packagesIn(repository).map((one) => [repository.manifest(one).name, one]),
  );
  const reached = new Set([entry]);
  const files: string[] = [];
  const imported = new Set<string>();
  for (const file of reached) {
    // A larger file is generated or bundled.
    const isSource =
      isUserFile(file) && attempt(() => statSync(file).size < maxFileBytes && codeOf(file));
    if (!isSource || files.length === maxFiles) continue;
    files.push(file);
    for (const specifier of allImports(file)) {
      const name = packageOf(attempt(() => mapped(specifier, file)) ?? specifier);
      const found = attempt(() => resolveForDeno(specifier, file, 'require'));
      const local = found === undefined ? packages.get(name) : undefined;
      const unbuilt =
        local && (sourceOf(local, `.${specifier.slice(name.length)}`) ?? mainOf(repository, local));
      const path = found?.is === 'file' ? found.path : unbuilt;
      if (path && /\.[cm]?[jt]sx?$/.test(path)) reached.add(path);
      if (!specifier.startsWith('.')) imported.add(name);
    }
  }
  const folders = unique(files.map((file) => repository.packageOf(file)));
  const listed = new Set(folders.flatMap((folder) => dependenciesOf(repository, folder)));
  return { files, text: files.map(codeOf).join('\n'), imported, listed };
}

export function dependenciesOf(repository: Repository, folder: string): string[] {
  const { dependencies, optionalDependencies } = repository.manifest(folder);
  return Object.keys({ ...fields(dependencies), ...fields(optionalDependencies) });
}

/** The folder of a package as seen from `folder`. */
export const installedAt = (folder: string, name: string): string | undefined =>
  foldersAbove(join(folder, 'package.json'))
    .map((one) => join(one, 'node_modules', name))
    .find(isDirectory);

export function importsClient(
  { imported, listed, text }: Code,
  { packages, adapters = [] }: Signs,
): boolean {
  const isListed = packages.some((one) => listed.has(one) || text.includes(`: '${one}'`));
  return [...packages, ...(isListed ? adapters : [])].some((one) => imported.has(one));
}

export const listens = ({ text }: Code): boolean => /\.listen\(|\bserve\(|NestFactory/.test(text);

/** Whether the code has this word. */
export const mentions = ({ text }: Code, word: string): boolean => text.includes(word);
