/** Loads the Compose project that the flags of `init --images` name. */

import { basename, dirname, join, relative, resolve } from '../../base/paths.ts';
import type { Env } from '../../formats/shell.ts';
import type { Caller } from '../compose/caller.ts';
import { listedFiles, load } from '../compose/load.ts';
import { Reader } from '../compose/reader.ts';
import type { Service } from '../compose/service.ts';
import { joined, plainScope, type Variables } from '../compose/variables.ts';
import { type Fields, fields, isIgnored, string } from '../read/repository.ts';
import { Secrets } from '../read/variables/secrets.ts';
import { badFile, isFolder, textOf, usualFilesIn } from './files.ts';
import type { Notes } from './notes.ts';

export interface ComposeProject {
  readonly name: string;
  /** The top-level Compose files. Files loaded through `include` or `extends` are not listed. */
  readonly files: readonly string[];
  readonly folder: string;
  /** The enabled profiles. */
  readonly profiles: readonly string[];
  readonly services: ReadonlyMap<string, Service>;
  /** The Compose project's top-level keys other than `services`, such as `volumes`. */
  readonly rest: Fields;
  readonly variables: Variables;
}

export interface Wanted {
  /** Compose files, or folders in which to look for `compose.yaml` and its alternatives. */
  readonly paths: readonly string[];
  readonly profiles: readonly string[];
  /** The values of `--env`, which take the place of the shell's variables. */
  readonly env: Env;
}

const mostServices = 200;

/** Loads and merges a Compose project. Throws a UsageError if a file is missing or invalid. */
export function readCompose({ paths, profiles, env }: Wanted, notes: Notes): ComposeProject {
  const reader = new Reader(strictCaller(notes));
  const first = resolve(paths[0]!);
  const start = isFolder(first) ? first : dirname(first);
  reader.variables.exempt(env);
  const shell = plainScope({ PWD: start, ...env });
  const scope = reader.scopeOf([{ path: join(start, '.env'), isOptional: true }], shell);
  const { COMPOSE_PROFILES = '' } = scope.real;
  const listed = listedFiles(start, scope);
  const files = paths.flatMap((one) => {
    const path = resolve(one);
    if (!isFolder(path)) return path;
    return path === start && listed.length > 0 ? listed : usualFilesIn(path);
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
  const { services, ...rest } = load(reader, files, folder, whole);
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

/**
 * Returns callbacks for the Compose loader that throw on an unreadable file or an invalid value,
 * because the generated scenario must omit nothing.
 */
function strictCaller(notes: Notes): Caller {
  const reject = (place: string, problem: string): never => {
    throw badFile(place, problem);
  };
  return {
    secrets: new Secrets(),
    text: textOf,
    isPrivate: (file) => isIgnored(file) && !isIgnored(dirname(file)),
    isUnset: () => false,
    onMissing(file, example) {
      const remedy = example
        ? `check the values of ${relative('', example)}`
        : 'create it, and run init again';
      notes.todo(`${relative('', file)} does not exist: ${remedy}.`);
    },
    onUnreadable: reject,
    onInvalid: reject,
  };
}
