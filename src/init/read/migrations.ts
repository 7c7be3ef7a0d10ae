/** Finds what creates a project's tables: SQL files, or a program that runs before the services. */

import * as shlex from 'shlex';
import { basename, dirname, isInstalled } from '../../base/paths.ts';
import { anyOf } from '../../base/patterns.ts';
import { signs as table } from '../signs.ts';
import type { Container } from './containers/container.ts';
import { prismaTables } from './prisma.ts';
import { readCode } from './programs/code.ts';
import { launchesOf, scriptsOf } from './programs/commands.ts';
import { usualMigrationCommand } from './programs/migration-tools.ts';
import { keywordsOf, type Program } from './programs/programs.ts';
import type { Signs } from './project.ts';
import { importedBy } from './real/python-imports.ts';
import { isInside, type Repository, unique } from './repository.ts';
import { type Reading, sqlLink, type Wired } from './wiring.ts';

const migratesItself = anyOf(
  /drizzle-orm\/[\w-]+\/migrator/,
  /\b(synchronize|migrationsRun):\s*true|\.runMigrations\(/,
  /\.migrate\.latest\(|\.migrateToLatest\(|\b(umzug|migrator|getMigrator\(\))\.up\(/,
  /['"](postgrator|node-pg-migrate|db-migrate)['"]/,
  /(flyway|liquibase)-core|[>:](flyway|liquibase)-(?!\w+-plugin)/,
  /(starter|boot|quarkus|micronaut)-(flyway|liquibase)/,
  /[iI]mplementation\W+libs\.[\w.]*(flyway|liquibase)/,
  /\bimport (org\.flywaydb|liquibase)\./,
  /init(ialization-|\.|:\s+([\w-]+:.*\n\s*){0,8})mode *[=:] *["']?(always|ALWAYS)/,
  /"github.com\/(golang-migrate|pressly\/goose|rubenv\/sql-migrate|amacneil\/dbmate|jackc\/tern)/,
  /"github.com\/uptrace\/bun\/migrate|"ariga.io\/atlas[\w/-]*\/atlasexec/,
  /\.apply_migrations\(|\bcommand\.upgrade\(/,
);
/** The parts of a Maven or Gradle file that add no library to the running service. */
const notAtRuntime = new RegExp(
  anyOf(
    /<plugin>[\s\S]*?<\/plugin>|<exclusion>[\s\S]*?<\/exclusion>|<!--[\s\S]*?-->/,
    /<dependencyManagement>[\s\S]*?<\/dependencyManagement>/,
    /<dependency>(?:(?!<\/dependency>)[\s\S])*<scope>test<\/scope>[\s\S]*?<\/dependency>/,
    /^[ \t]*(classpath|(test|\w+Test)(Implementation|RuntimeOnly|Compile\w*))\b.*/,
  ).source,
  'gm',
);
/** How Go, Python and Java read a file. */
const readsFile = /\bRead(File|Dir)\(|go:embed|\bopen\(|read_text\(|(get|ClassPath)Resource/;
const migrationFolder = anyOf(
  /^.*\/(migrations?|drizzle|flyway)(?=\/([^/]+|[^/]+\/(migration|up)\.sql)$)/,
  /^.*(?=\/(V[\d._]+_|\d+)[_-][^/]*$)/,
);
const schemaFile = /schema|init|structure|tables?|setup|create|ddl|dump|^(db|database)\./i;

/** Gives each database server the SQL that its container and its services would apply. */
export function addMigrations({ repository, servers }: Reading, all: readonly Wired[]): void {
  for (const { signs, containers, migrations } of servers.filter((one) => one.signs.isDatabase)) {
    for (const container of containers) {
      const database = signs.sqlLogin?.(container.env).database ?? null;
      migrations.push(
        ...initScripts(repository, container, signs.initScripts).map((path) => ({
          path,
          database,
        })),
      );
    }
  }
  const mounted = servers.flatMap((one) => one.migrations.map(({ path }) => path));
  const users = all.filter(({ links, program }) => sqlLink(links) && !program.isSetup);
  const packagesOf = ({ program }: Wired): string[] =>
    program.code.files.map((file) => repository.packageOf(file));
  for (const folder of unique([...users.flatMap(packagesOf), repository.root])) {
    for (const path of sqlIn(repository, folder)) {
      if (
        mounted.some((one) => isInside(one, path)) ||
        all.some(({ program }) => applies(repository, program, path))
      )
        continue;
      const sharing = users.filter(
        (one) => folder === repository.root || packagesOf(one).includes(folder),
      );
      const words = `-${keywordsOf(path.slice(folder.length))}-`;
      const named = sharing.filter(({ program }) =>
        words.includes(`-${keywordsOf(program.name)}-`),
      );
      for (const { links, database } of named.length > 0 ? named : sharing) {
        const { migrations, signs } = sqlLink(links)!.server;
        if ((dialectOf(repository, path) ?? signs) !== signs) continue;
        const tables = tablesIn(repository, path);
        const existing = migrations
          .filter((one) => one.database === database)
          .flatMap((one) => tablesIn(repository, one.path));
        // Services that share a database often each hold a copy of its schema.
        if (!tables.every((table) => existing.includes(table))) migrations.push({ path, database });
      }
    }
  }
  for (const { program, links, database } of users) {
    const { migrations } = sqlLink(links)!.server;
    migrations.push(...prismaTables(repository, program, database, migrations));
  }
}

/** The server that the SQL is for, if its path or its text shows that. */
const dialectOf = (repository: Repository, path: string): Signs | undefined =>
  table.find(
    ({ kind, sqlDialect }) =>
      sqlDialect &&
      repository.files.some(
        (file) =>
          isInside(file, path) &&
          (repository.relative(file).includes(kind) || sqlDialect.test(repository.text(file))),
      ),
  );

const tablesIn = (repository: Repository, path: string): string[] =>
  repository.files
    .filter((file) => isInside(file, path) && file.endsWith('.sql'))
    .flatMap((file) => [
      ...repository.text(file).matchAll(/create\s+table\s+(?:if not exists\s+)?([^\s(]+)/gi),
    ])
    .map(([, name]) => name!.replace(/["`]/g, ''));

/** The files that the image of a database runs at its first start. */
function initScripts(
  repository: Repository,
  { mounts }: Container,
  names = /\.sql(\.gz)?$/,
): string[] {
  const scripts = mounts
    .filter(({ to }) => isInside(to, '/docker-entrypoint-initdb.d'))
    .sort((a, b) => (a.to < b.to ? -1 : 1))
    .flatMap(({ from }) =>
      repository.files.filter((file) =>
        [file, dirname(file)].includes(from.replace(/\/\*[^/]*$/, '')),
      ),
    );
  for (const script of scripts.filter(
    (one) => one.endsWith('.sh') && /create\s+table/i.test(repository.text(one)),
  ))
    repository.report(
      `${repository.relative(script)} creates tables, but shell scripts are not run.`,
      "Put its SQL in the `init` of the scenario's database.",
    );
  return scripts.filter((file) => names.test(file));
}

/** The folders of SQL migrations in a package or, if there is none, its schema files. */
function sqlIn(repository: Repository, folder: string): string[] {
  const files = repository.find(/\.sql$/, folder).filter((file) => {
    if (
      repository.packageOf(file) !== folder ||
      /ksql|flink|clickhouse/i.test(repository.relative(file))
    )
      return false;
    const text = repository.text(file);
    return (
      /create\s+table/i.test(text) &&
      !/AUTOINCREMENT|\bENGINE\s*=\s*(?!\s|InnoDB|MyISAM)/i.test(text)
    );
  });
  const folders = files.flatMap(
    (file) => migrationFolder.exec(file.slice(folder.length))?.[0] ?? [],
  );
  if (folders.length > 0) return unique(folders).map((path) => folder + path);
  return files.length === 1 ? files : files.filter((file) => schemaFile.test(basename(file)));
}

/** Whether the program applies the SQL at `path` itself, so that loading it would do so twice. */
function applies(repository: Repository, { code, entry, cwd }: Program, path: string): boolean {
  if (isInstalled(entry)) return isInside(path, cwd);
  const isNamed = ["'", '"', '`', '/'].some((end) => code.text.includes(basename(path) + end));
  // A Java service may get its migrations from another module.
  const module = /^.*\/src\/main(?=\/)/.exec(path)?.[0];
  const isOwn =
    isInside(path, cwd) || (!!module && code.files.some((one) => isInside(one, module)));
  const reads = (line: string): boolean => line.includes(basename(path)) && readsFile.test(line);
  const running = entry.endsWith('.py')
    ? importedBy(repository, entry, code.files)
        .map((file) => repository.text(file))
        .join('\n')
    : code.text.replace(notAtRuntime, '');
  return (
    (isOwn && (migratesItself.test(running) || running.split('\n').some(reads))) ||
    (isNamed && /readFile|readdir|[mM]igrate\(/.test(code.text))
  );
}

/** The program that migrates the database of a service, if its package has one and needs it. */
export function setupFor(repository: Repository, service: Program): Program | undefined {
  const folder = repository.packageOf(service.entry);
  const usual = usualMigrationCommand(repository, folder);
  if (
    migratesItself.test(service.code.text) ||
    (usual === undefined && sqlIn(repository, folder).length > 0)
  )
    return undefined;
  const launch = Object.keys(scriptsOf(repository, folder))
    .filter(
      (name) =>
        /migrat|db|typeorm|knex/i.test(name) &&
        !/test|down|undo|revert|rollback|reset|drop|create|make|generate|seed|status/.test(name),
    )
    .map((name) => shlex.join(['npm', 'run', name]))
    .concat(usual ?? [])
    .flatMap((command) => launchesOf(repository, folder, command))
    .find(({ isSetup, entry }) => isSetup && (usual !== undefined || !isInstalled(entry)));
  return (
    launch && {
      ...service,
      ...launch,
      name: `${service.name}-setup`,
      code: readCode(repository, launch.entry),
    }
  );
}
