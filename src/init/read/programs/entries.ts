/** Finds source files: behind a built file, a NestJS project or an Nx project. */
import { basename, dirname, isAbsolute, join, relative, resolve } from '../../../base/paths.ts';
import { isFile, realPath } from '../../../node-runtime/loader/package-files.ts';
import { foldersAbove } from '../../../node-runtime/runtimes/markers.ts';
import { optionsFor } from '../../../node-runtime/typescript/tsconfig.ts';
import { attempt, fields, isInside, type Repository, string } from '../repository.ts';

const ending = /\.[cm]?[jt]sx?$/;
const endings = ['.ts', '.js', '.mts', '.mjs', '.cts', '.cjs', '.tsx', '/index.ts', '/index.js'];

function fileAt(path: string): string | undefined {
  const exact = ending.test(path) || !basename(path).includes('.') ? [path] : [];
  return [...exact, ...endings.map((one) => path.replace(ending, '') + one)].find(isFile);
}

/** What a path may mean in the project. An absolute path is one inside a container. */
export function pathsFor(folder: string, path: string): string[] {
  if (!isAbsolute(path)) return [resolve(folder, path)];
  return path.split('/').map((_, at, parts) => join(folder, ...parts.slice(at)));
}

/** The source of the file that `node <path>` runs in `folder`, whether or not it has been built. */
export function sourceOf(folder: string, path: string): string | undefined {
  const { outDir, rootDir = folder } = attempt(() => optionsFor(join(folder, 'index.ts'))) ?? {};
  const candidates = pathsFor(folder, path).flatMap((file) => {
    const isEmitted = outDir !== undefined && isInside(file, outDir);
    const all = relative(isEmitted ? outDir : folder, file).split('/');
    const parts = all.filter((part) => !/^(dist|build|out)$/.test(part));
    const inSrc = [...parts, ''].map((_, at) => join(folder, ...parts.toSpliced(at, 0, 'src')));
    if (!isEmitted && parts.length === all.length) return [file, ...inSrc];
    const configured = rootDir === folder ? [] : [join(rootDir, ...parts)];
    const sources = [...configured, ...inSrc, join(folder, ...parts)];
    return [...sources.map((one) => one.replace(/\.js$/, '.ts')), file];
  });
  return candidates.map(fileAt).find(Boolean);
}

/** The file that importing the package in `folder` loads. */
export const mainOf = (repository: Repository, folder: string): string | undefined =>
  sourceOf(folder, string(repository.manifest(folder).main) || 'index') ??
  sourceOf(folder, 'index');

/** What `nest start` runs, or `nest start <project>`. */
export function nestEntry(
  repository: Repository,
  folder: string,
  project = '',
): string | undefined {
  const config = repository.data(join(folder, 'nest-cli.json'));
  const { sourceRoot, entryFile } = { ...config, ...fields(fields(config.projects)[project]) };
  return fileAt(join(folder, string(sourceRoot) || 'src', string(entryFile) || 'main'));
}

/** The entries of the applications in a NestJS or Nx monorepo, by name. */
export function applicationsIn(repository: Repository, folder: string): Map<string, string> {
  const found = new Map<string, string>();
  for (const [name, project] of Object.entries(
    fields(repository.data(join(folder, 'nest-cli.json')).projects),
  )) {
    const entry = fields(project).type !== 'library' && nestEntry(repository, folder, name);
    if (entry) found.set(name, entry);
  }
  for (const file of repository.find(/\/project\.json$/, folder)) {
    const { name, projectType, targets } = repository.data(file);
    const main = string(fields(fields(fields(targets).build).options).main);
    const entry = fileAt(main ? join(folder, main) : join(dirname(file), 'src/main'));
    if (entry && projectType !== 'library' && repository.packageOf(file) === folder)
      found.set(string(name) || basename(dirname(file)), entry);
  }
  return found;
}

/** The folders of the project's packages, the root included. */
export const packagesIn = (repository: Repository): string[] => [
  ...new Set([
    repository.root,
    ...repository.find(/\/(package\.json|deno\.jsonc?)$/).map((file) => dirname(file)),
  ]),
];

/** The JavaScript file behind a command in node_modules/.bin. */
export const installedCommand = (folder: string, name: string): string | undefined =>
  foldersAbove(join(folder, 'package.json'))
    .map((one) => join(one, 'node_modules/.bin', name))
    .filter(isFile)
    .map(realPath)
    .find((path) => !path.includes('/.bin/'));
