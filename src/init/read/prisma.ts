/** A Prisma client names no driver and no tables in the service's code. Its schema has both. */
import { dirname, join } from '../../base/paths.ts';
import { isDirectory, isFile } from '../../node-runtime/loader/package-files.ts';
import { signs } from '../signs.ts';
import type { Program } from './programs/programs.ts';
import type { Migrations } from './project.ts';
import { isInside, type Repository } from './repository.ts';

interface Schema {
  /** The file, or the folder of a schema in several files. */
  readonly path: string;
  readonly provider: string;
}

const datasource = /^\s*datasource\s+\w+\s*\{[^}]*?^\s*provider\s*=\s*"(\w+)"/m;

const usesPrisma = ({ code }: Program): boolean =>
  /\bPrismaClient\b/.test(code.text) || code.imported.has('nestjs-prisma');

/** The schema in the program's own packages that is nearest to its entry, or else the only one. */
function schemaOf(repository: Repository, program: Program): Schema | undefined {
  if (!usesPrisma(program)) return undefined;
  // A generated client has a copy.
  const parts = repository
    .find(/\.prisma$/)
    .filter((file) => !isDirectory(join(dirname(file), 'runtime')));
  const all = parts.filter((file) => datasource.test(repository.text(file)));
  const packages = program.code.files.map((file) => repository.packageOf(file));
  const own = all.filter((file) => packages.includes(repository.packageOf(file)));
  const file =
    repository
      .upFrom(dirname(program.entry))
      .flatMap((folder) => own.filter((one) => isInside(one, folder)))[0] ??
    (all.length === 1 ? all[0] : undefined);
  if (file === undefined) return undefined;
  const isSplit = parts.some((one) => !all.includes(one) && isInside(one, dirname(file)));
  const provider = datasource.exec(repository.text(file))![1]!;
  return { path: isSplit ? dirname(file) : file, provider };
}

/** The name by which the `packages` of a dependency list a provider. */
const driverOf = ({ provider }: Schema): string => `prisma:${provider}`;

/** The program as if it imported the driver of its schema's provider. */
export function withPrismaDriver(repository: Repository, program: Program): Program {
  const schema = schemaOf(repository, program);
  if (schema === undefined) return program;
  const imported = new Set([...program.code.imported, driverOf(schema)]);
  return { ...program, code: { ...program.code, imported } };
}

/** Why the program's Prisma client cannot be simulated. Undefined if it can, or if it has none. */
export function prismaProblem(repository: Repository, program: Program): string | undefined {
  const hasAdapter = [...program.code.imported].some((one) => one.startsWith('@prisma/adapter-'));
  if (hasAdapter || !usesPrisma(program)) return undefined;
  const schema = schemaOf(repository, program);
  if (schema === undefined) return 'The Prisma schema of the service was not found.';
  if (signs.some(({ packages }) => packages.includes(driverOf(schema)))) return undefined;
  return `Prisma's native query engine for "${schema.provider}" cannot be simulated.`;
}

/** What creates the tables of the program's schema, unless `loaded` already has one of them. */
export function prismaTables(
  repository: Repository,
  program: Program,
  database: Migrations['database'],
  loaded: readonly Migrations[],
): Migrations[] {
  const schema = schemaOf(repository, program);
  if (schema === undefined) return [];
  const existing = loaded
    .filter((one) => one.database === database)
    .flatMap(({ path }) => tablesIn(repository, path));
  if (tablesIn(repository, schema.path).some((table) => existing.includes(table))) return [];
  const migrations = [schema.path, dirname(schema.path)]
    .map((folder) => join(folder, 'migrations'))
    .find((folder) => isFile(join(folder, 'migration_lock.toml')));
  const path = migrations && tablesIn(repository, migrations).length > 0 ? migrations : schema.path;
  return loaded.some((one) => one.path === path && one.database === database)
    ? []
    : [{ path, database }];
}

function tablesIn(repository: Repository, path: string): string[] {
  const created = /create\s+table\s+(?:if not exists\s+)?(?:\S+\.)?"?(\w+)/gi;
  return repository.files
    .filter((file) => isInside(file, path) && /\.(sql|prisma)$/.test(file))
    .flatMap((file) => {
      const text = repository.text(file);
      if (file.endsWith('.sql')) return [...text.matchAll(created)].map(([, name]) => name!);
      return [...text.matchAll(/^\s*model\s+(\w+)([\s\S]*?)^\s*\}/gm)].map(
        ([, name, body]) => /@@map\((?:name:\s*)?"(\w+)/.exec(body!)?.[1] ?? name!,
      );
    });
}
