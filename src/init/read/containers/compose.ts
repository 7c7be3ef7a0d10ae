/** Finds the compose files of a project, and merges them into one definition for each service. */
import { basename, dirname, join, resolve } from '../../../base/paths.ts';
import { parseCompose, variablesIn } from '../../../formats/compose.ts';
import { type Env, interpolate } from '../../../formats/shell.ts';
import { isFile } from '../../../node-runtime/loader/package-files.ts';
import {
  type Fields,
  fields,
  isFields,
  list,
  type Repository,
  string,
  unique,
} from '../repository.ts';
import { envFileFor, isExample, isPlaceholder, parseComposeEnv } from '../variables/env-file.ts';
import { type Container, containerOf } from './container.ts';

const composeFile = /\/([^/]*[.-])?compose([._-][^/]*)?\.ya?ml$|\/(docker|compose)\/[^/]*\.ya?ml$/i;
/** The order in which the files of a folder are read. Compose itself reads the first two. */
const precedence = [
  /^(docker-)?compose\.ya?ml$/,
  /^(docker-)?compose\.override\.ya?ml$/,
  /dev|local/,
  /^(?!.*(prod|stag))/,
  /./,
];
const rank = (file: string): number => precedence.findIndex((one) => one.test(basename(file)));

/** Each container comes after those that it depends on. */
export function readContainers(repository: Repository): Container[] {
  const files = repository
    .find(composeFile)
    .filter((file) => !/\b(tests?|e2e|ci)\b/.test(basename(file)))
    .filter((file) => !(isExample(file) && basename(file).includes('override')))
    .slice(0, 100);
  const loaded = new Map<string, Loaded>();
  const containers: Container[] = [];
  for (const folder of unique(files.map((file) => dirname(file)))) {
    // A service's own compose file is an alternative to the one that builds it from above.
    if (containers.some(({ context }) => context === folder)) continue;
    const env = interpolationIn(repository, folder);
    const services: Fields = {};
    for (const file of files
      .filter((one) => dirname(one) === folder)
      .sort((a, b) => rank(a) - rank(b))) {
      if (loaded.has(file)) continue;
      const own = load({ repository, env, loaded }, file);
      for (const name of Object.keys(own.services)) {
        const { image, build } = fields(services[name]);
        // A variant such as `compose.prod.yml` does not change a service that is complete.
        if (rank(file) < 2) services[name] = overridden(services[name], own, name);
        else if (!(image || build)) services[name] = merge(own.services[name], services[name]);
      }
    }
    for (const name of startOrder(services))
      containers.push(containerOf(repository, name, folder, fields(services[name])));
  }
  return containers;
}

/** Secrets are replaced here, because interpolation can move one to a name that looks harmless. */
function interpolationIn(repository: Repository, folder: string, named?: string[]): Env {
  const { secrets } = repository;
  const nearest = repository.upFrom(folder).flatMap((one) => envFileFor(join(one, '.env')) ?? []);
  const text = (named ?? nearest.slice(0, 1)).map((file) => repository.text(file)).join('\n');
  const env = parseComposeEnv(text, { PWD: folder }, (above) => secrets.hideAll(above));
  const usable = Object.entries(env).filter(([, value]) => !isPlaceholder(value));
  return { ...secrets.hideAll(Object.fromEntries(usable)), PWD: folder };
}

interface Loaded {
  readonly services: Fields;
  readonly replaced: readonly string[][];
}

interface Loading {
  readonly repository: Repository;
  readonly env: Env;
  readonly loaded: Map<string, Loaded>;
}

function load(loading: Loading, file: string): Loaded {
  const { repository, env, loaded } = loading;
  if (loaded.has(file)) return loaded.get(file)!;
  const path = repository.relative(file);
  if (!isFile(file))
    repository.report(
      `A compose file refers to ${path}, which does not exist.`,
      'Create it, or fix the `include` or `extends`.',
    );
  const { data: written, replaced, error } = parseCompose(repository.text(file));
  if (error)
    repository.report(
      `${path}:${error.line} cannot be read as YAML.`,
      'Fix the file and run init again.',
    );
  const services: Fields = {};
  loaded.set(file, { services, replaced });
  const data: Fields = JSON.parse(JSON.stringify(written), (_, value) =>
    typeof value === 'string' ? interpolate(value, env) : value,
  );
  const absolute = (one: unknown): string => resolve(dirname(file), string(one));
  for (const include of list(data.include)) {
    const { path: paths = include, env_file: envFiles } = fields(include);
    const files = list(paths).map(absolute);
    // An included project has its own .env, which the including one overrides.
    const named = envFiles === undefined ? undefined : list(envFiles).map(absolute);
    const own = interpolationIn(repository, dirname(files[0] ?? file), named);
    for (const other of files.map((one) => load({ ...loading, env: { ...own, ...env } }, one)))
      for (const name of Object.keys(other.services))
        services[name] = overridden(services[name], other, name);
  }
  const own = fields(data.services);
  const extended = (name: string, depth: number): unknown => {
    const service = normalized(fields(own[name]), absolute, env);
    if (service.extends === undefined || depth > 10) return service;
    const { file: other, service: parent = service.extends } = fields(service.extends);
    const base = other
      ? load(loading, absolute(other)).services[string(parent)]
      : extended(string(parent), depth + 1);
    return overridden(base, { services: { [name]: service }, replaced }, name);
  };
  for (const name of Object.keys(own)) services[name] = merge(services[name], extended(name, 0));
  return { services, replaced };
}

/** Merges a file's service over `base`, without what the file resets or overrides. */
function overridden(base: unknown, { services, replaced }: Loaded, name: string): unknown {
  const kept: Fields = { services: { [name]: structuredClone(base) } };
  for (const path of replaced)
    delete path.slice(0, -1).reduce((at, key) => fields(at[key]), kept)[path.at(-1)!];
  return merge(fields(kept.services)[name], services[name]);
}

/** Gives each field one form, and makes paths absolute. */
function normalized(service: Fields, absolute: (path: unknown) => string, env: Env): Fields {
  const variables = (value: unknown): Env =>
    Object.fromEntries(variablesIn(value).map(([name, one]) => [name, one ?? string(env[name])]));
  const build = isFields(service.build) ? service.build : { context: service.build };
  return {
    ...service,
    build: service.build && {
      ...build,
      context: build.context && absolute(build.context),
      args: variables(build.args),
    },
    environment: variables(service.environment),
    interpolation: env,
    env_file: list(service.env_file).flatMap((one) => {
      const path = absolute(fields(one).path ?? one);
      return fields(one).required === 'false' && !isFile(path) ? [] : (envFileFor(path) ?? []);
    }),
    depends_on: isFields(service.depends_on) ? Object.keys(service.depends_on) : service.depends_on,
    volumes: list(service.volumes).flatMap((volume) => {
      const [from, to] = isFields(volume)
        ? [volume.source, volume.target]
        : string(volume).split(':');
      return to && /^[./]/.test(string(from))
        ? [{ from: absolute(from), to: resolve('/', string(to)) }]
        : [];
    }),
  };
}

function merge(base: unknown, over: unknown, key = ''): unknown {
  if (Array.isArray(base) && Array.isArray(over) && !/^(command|entrypoint)$/.test(key))
    return unique([...base, ...over]);
  if (!isFields(base) || !isFields(over)) return over ?? base;
  return Object.fromEntries(
    Object.keys({ ...base, ...over }).map((one) => [one, merge(base[one], over[one], one)]),
  );
}

function startOrder(services: Fields): string[] {
  const left = new Set(Object.keys(services));
  const visit = (name: string): string[] =>
    left.delete(name)
      ? [...list(fields(services[name]).depends_on).map(string).flatMap(visit), name]
      : [];
  return Object.keys(services).flatMap(visit);
}
