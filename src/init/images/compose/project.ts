/** Merges the files of a Compose project as Compose does, and keeps every key. */

import { delimiter } from 'node:path';
import { basename, dirname, join, relative, resolve } from '../../../base/paths.ts';
import type { Env } from '../../../formats/shell.ts';
import { type Fields, fields, isFields, list, string } from '../../read/repository.ts';
import type { Notes } from '../notes.ts';
import { badFile, isFolder, usualFilesIn } from './files.ts';
import { merge, without } from './merge.ts';
import { Reader } from './reader.ts';
import type { Service } from './service.ts';
import { joined, type Scope, type Variables } from './variables.ts';

export interface ComposeProject {
  readonly name: string;
  /** Without those of `include` and `extends`. */
  readonly files: readonly string[];
  readonly folder: string;
  /** The enabled ones. */
  readonly profiles: readonly string[];
  readonly services: ReadonlyMap<string, Service>;
  /** The other top-level keys. */
  readonly rest: Fields;
  readonly variables: Variables;
}

export interface Wanted {
  /** Files, or folders with the usual files. */
  readonly paths: readonly string[];
  readonly profiles: readonly string[];
  /** They take the place of the shell's variables. */
  readonly env: Env;
}

const mostServices = 200;

const plainScope = (env: Env): Scope => ({ real: env, hidden: env });

/** Throws a UsageError. */
export function readCompose({ paths, profiles, env }: Wanted, notes: Notes): ComposeProject {
  const reader = new Reader(notes);
  const first = resolve(paths[0]!);
  const start = isFolder(first) ? first : dirname(first);
  reader.variables.exempt(env);
  const shell = plainScope({ PWD: start, ...env });
  const scope = reader.scopeOf([{ path: join(start, '.env'), isOptional: true }], shell);
  const { COMPOSE_FILE, COMPOSE_PATH_SEPARATOR, COMPOSE_PROFILES = '' } = scope.real;
  const listed = COMPOSE_FILE?.split(COMPOSE_PATH_SEPARATOR || delimiter).filter(Boolean) ?? [];
  const files = paths.flatMap((one) => {
    const path = resolve(one);
    if (!isFolder(path)) return path;
    return path === start && listed.length > 0
      ? listed.map((file) => resolve(start, file))
      : usualFilesIn(path);
  });
  const folder = dirname(files[0]!);
  const written = files.map((file) => reader.parse(file).data.name).findLast(Boolean);
  const name = (
    scope.real.COMPOSE_PROJECT_NAME ||
    reader.variables.fill(string(written), scope.real, files[0]!, 'name') ||
    basename(folder)
  )
    .toLowerCase()
    .replace(/^[^a-z\d]+|[^\w-]/g, '');
  const whole = joined(plainScope({ COMPOSE_PROJECT_NAME: name }), scope);
  const { services, ...rest } = load(reader, files, folder, whole, []);
  const all = new Map(Object.entries(fields(services)) as [string, Service][]);
  if (all.size === 0) throw badFile(files[0]!, 'it has no services: name a Compose file');
  if (all.size > mostServices)
    throw badFile(files[0]!, `it has more than ${mostServices} services: name a smaller file`);
  const enabled = profiles.length > 0 ? profiles : (COMPOSE_PROFILES.match(/[^\s,]+/g) ?? []);
  const known = ['*', ...[...all.values()].flatMap((one) => one.profiles ?? [])];
  const unknown = profiles.find((one) => !known.includes(one));
  if (unknown !== undefined)
    throw badFile(files[0]!, `no service has the profile ${unknown}: correct --profile`);
  const { variables } = reader;
  return { name, files, folder, profiles: enabled, services: all, rest, variables };
}

/** `above` are the files that include these. */
function load(
  reader: Reader,
  files: readonly string[],
  folder: string,
  scope: Scope,
  above: readonly string[],
): Fields {
  let project: Fields = {};
  for (const file of files) {
    if (above.includes(file)) throw badFile(file, 'it includes itself: remove that `include`');
    const { include, ...own } = reader.topLevel(file, folder, scope);
    for (const entry of list(include)) {
      const long = isFields(entry) ? entry : { path: entry };
      const { path, project_directory: directory, env_file: envFiles, ...unknown } = long;
      const absolute = (one: unknown): string => resolve(folder, string(one));
      const included = list(path).map(absolute);
      if (included.length === 0) throw badFile(file, 'include: an entry has no path: add one');
      const base = directory ? absolute(directory) : dirname(included[0]!);
      const sources = envFiles
        ? list(envFiles).map((one) => ({ path: absolute(one), isOptional: false }))
        : [{ path: join(base, '.env'), isOptional: true }];
      for (const key of Object.keys(unknown)) project[`include.${key}`] = '';
      const inner = reader.scopeOf(sources, scope);
      project = merge(project, load(reader, included, base, inner, [...above, file])) as Fields;
    }
    for (const path of reader.parse(file).replaced) project = without(project, path);
    const names = Object.keys(fields(reader.parse(file).data.services));
    const services = names.map((name) => [name, extended(reader, file, folder, name, scope, [])]);
    project = merge(project, { ...own, services: Object.fromEntries(services) }) as Fields;
  }
  return project;
}

function extended(
  reader: Reader,
  file: string,
  folder: string,
  name: string,
  scope: Scope,
  below: readonly string[],
): Fields {
  const place = `${relative('', file)}#${name}`;
  if (below.includes(place))
    throw badFile(file, `services.${name} extends itself: remove its \`extends\``);
  const { extends: parent, ...own } = reader.service(file, folder, name, scope);
  if (parent === undefined) return own;
  const { file: other, service, ...unknown } = parent;
  const [itsFile, itsFolder] = other ? [other, dirname(other)] : [file, folder];
  let base = extended(reader, itsFile, itsFolder, service, scope, [...below, place]);
  for (const [top, owner, ...path] of reader.parse(file).replaced)
    if (top === 'services' && owner === name) base = without(base, path);
  return merge(base, { ...own, extends: unknown }) as Fields;
}
