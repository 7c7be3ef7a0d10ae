/** Merges the files of a Compose project as Compose does, and keeps every key. */

import { delimiter } from 'node:path';
import { dirname, join, relative, resolve } from '../../base/paths.ts';
import { type Fields, fields, isFields, list, string } from '../read/repository.ts';
import { merge, without } from './merge.ts';
import type { Reader } from './reader.ts';
import type { Scope } from './variables.ts';

/** Returns the paths that the variable `COMPOSE_FILE` lists, resolved against `folder`. */
export function listedFiles(folder: string, { real }: Scope): string[] {
  const listed = real.COMPOSE_FILE?.split(real.COMPOSE_PATH_SEPARATOR || delimiter) ?? [];
  return listed.filter(Boolean).map((file) => resolve(folder, file));
}

/**
 * Loads and merges Compose files. Returns the top-level keys, with a `Service` for each name in
 * `services`. Relative paths are resolved against `folder`. `above` is the chain of files whose
 * `include` led here, to detect cycles.
 */
export function load(
  reader: Reader,
  files: readonly string[],
  folder: string,
  scope: Scope,
  above: readonly string[] = [],
): Fields {
  let project: Fields = {};
  for (const file of files) {
    if (above.includes(file)) {
      reader.caller.onInvalid(file, 'it includes itself: remove that `include`');
      continue;
    }
    const { include, ...own } = reader.topLevel(file, folder, scope);
    for (const entry of list(include)) {
      const long = isFields(entry) ? entry : { path: entry };
      const { path, project_directory: directory, env_file: envFiles, ...unknown } = long;
      const absolute = (one: unknown): string => resolve(folder, string(one));
      const included = list(path).map(absolute);
      if (included.length === 0)
        reader.caller.onInvalid(file, 'include: an entry has no path: add one');
      const base = directory ? absolute(directory) : dirname(included[0] ?? file);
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

/**
 * Returns a Compose service merged over the service that it `extends`. `below` is the chain of
 * services whose `extends` led here, to detect cycles.
 */
function extended(
  reader: Reader,
  file: string,
  folder: string,
  name: string,
  scope: Scope,
  below: readonly string[],
): Fields {
  const place = `${relative('', file)}#${name}`;
  if (below.includes(place)) {
    reader.caller.onInvalid(file, `services.${name} extends itself: remove its \`extends\``);
    return {};
  }
  const { extends: parent, ...own } = reader.service(file, folder, name, scope);
  if (parent === undefined) return own;
  const { file: other, service, ...unknown } = parent;
  const [itsFile, itsFolder] = other ? [other, dirname(other)] : [file, folder];
  let base = extended(reader, itsFile, itsFolder, service, scope, [...below, place]);
  for (const [top, owner, ...path] of reader.parse(file).replaced)
    if (top === 'services' && owner === name) base = without(base, path);
  return merge(base, { ...own, extends: unknown }) as Fields;
}
