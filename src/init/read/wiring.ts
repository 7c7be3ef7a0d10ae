/** Connects a program to its servers. */

import { signs as table } from '../signs.ts';
import { withPrismaDriver } from './prisma.ts';
import { dependenciesOf, importsClient, installedAt, mentions } from './programs/code.ts';
import type { Program } from './programs/programs.ts';
import type { Signs } from './project.ts';
import type { Repository } from './repository.ts';
import { type Link, linkTo, type Server } from './servers.ts';
import { type Environment, environmentOf } from './variables/environment.ts';
import { configuredIn, isOwnPort } from './variables/guess.ts';

export interface Reading {
  readonly repository: Repository;
  readonly servers: Server[];
}

export interface Wired {
  readonly program: Program;
  readonly environment: Environment;
  readonly links: readonly Link[];
  /** Null if nothing names it. */
  readonly database: string | null;
  /** The port that it listens on, if a file says. */
  readonly port: number | undefined;
}

export function wire({ repository, servers }: Reading, program: Program): Wired {
  const { code, container } = program;
  const environment = environmentOf(repository, program);
  // A file that several services share names the servers of them all.
  const read = Object.fromEntries(
    Object.entries(environment.values).filter(([name]) => mentions(code, name)),
  );
  const configured = (signs: Signs, what: 'addresses' | 'databases'): string[] =>
    [read, environment.values]
      .map((env) => configuredIn(env, signs)[what])
      .find((found) => found.length > 0) ?? [];
  const links = clientsOf(repository, withPrismaDriver(repository, program)).map((signs) =>
    linkTo(servers, signs, program, configured(signs, 'addresses')),
  );
  const sql = sqlLink(links);
  const database =
    sql &&
    (configured(sql.server.signs, 'databases')[0] ??
      databaseIn(code.text, sql.server.signs) ??
      (sql.server.containers.length > 0 ? sql.server.signs.sqlLogin!(sql.env).database : null));
  const given = Object.entries({ ...environment.stated, ...read }).find(([name]) =>
    isOwnPort(name),
  )?.[1];
  const port = Number(given) || container?.ports[0]?.inner || undefined;
  return { program, environment, links, database: database ?? null, port };
}

export const sqlLink = (links: readonly Link[]): Link | undefined =>
  links.find(({ server }) => server.signs.sqlLogin);

/** A client counts if it is imported, also by a wrapper. Failing that, package.json decides. */
function clientsOf(repository: Repository, { code, cwd }: Program): Signs[] {
  const withinPackages = (names: Iterable<string>): string[] =>
    [...names]
      .flatMap((name) => (name === 'ordeal' ? [] : (installedAt(cwd, name) ?? [])))
      .flatMap((one) => dependenciesOf(repository, one));
  const wrapped = withinPackages(code.imported);
  const imported = table.filter(
    (signs) => importsClient(code, signs) || signs.packages.some((one) => wrapped.includes(one)),
  );
  if (imported.length > 0) return imported;
  const own = code.files.length > 0 ? [...code.listed] : dependenciesOf(repository, cwd);
  const listed = [...own, ...withinPackages(own)];
  const forTypes: string[] = code.text.match(/(?<=\bimport type [^'"]{1,500}['"])[^'"]+/g) ?? [];
  return table.filter(({ packages }) =>
    packages.some((one) => listed.includes(one) && !forTypes.includes(one)),
  );
}

function databaseIn(text: string, { schemes = [] }: Signs): string | undefined {
  const inUrl = new RegExp(`(?:${schemes.join('|')})://[^\\s'"]*/([\\w-]+)['"\`?]`);
  const inOption =
    /\b(?:database:|(?:DB|DATABASE)_NAME\b)(?:[^\n,]*(?:\|\||\?\?))?\s*['"](?!(?:dis)?connected|up\b|ok\b)([\w-]+)['"]/;
  return (inUrl.exec(text) ?? inOption.exec(text))?.[1];
}
