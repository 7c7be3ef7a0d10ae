/** Finds the compose files of a project, and merges them into one definition for each service. */
import { basename, dirname, join, resolve } from 'node:path';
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
import { type Container, containerOf } from './container.ts';
import { type Env, envFileFor, interpolate, isPlaceholder, parseEnvFile } from './env-file.ts';

const composeFile = /\/([^/]*[.-])?compose([._-][^/]*)?\.ya?ml$|\/(docker|compose)\/[^/]*\.ya?ml$/i;
/** Of two files in a folder, the one with the earlier pattern wins. */
const precedence = [
  /override/,
  /^(docker-)?compose\.ya?ml$/,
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
    .slice(0, 100);
  const loaded = new Map<string, Fields>();
  const containers: Container[] = [];
  for (const folder of unique(files.map((file) => dirname(file)))) {
    // A service's own compose file is an alternative to the one that builds it from above.
    if (containers.some(({ context }) => context === folder)) continue;
    const env = variablesIn(repository, folder);
    const services: Fields = {};
    for (const file of files
      .filter((one) => dirname(one) === folder)
      .sort((a, b) => rank(a) - rank(b))) {
      if (loaded.has(file)) continue;
      for (const [name, service] of Object.entries(load({ repository, env, loaded }, file))) {
        const { image, build } = fields(services[name]);
        // A variant such as `compose.prod.yml` does not change a service that is complete.
        if (rank(file) < 2 || !(image || build)) services[name] = merge(service, services[name]);
      }
    }
    for (const name of startOrder(services))
      containers.push(containerOf(repository, name, folder, fields(services[name])));
  }
  return containers;
}

/** Secrets are replaced here, because interpolation can move one to a name that looks harmless. */
function variablesIn(repository: Repository, folder: string): Env {
  const file = repository
    .upFrom(folder)
    .map((one) => envFileFor(join(one, '.env')))
    .find(Boolean);
  const env: Env = { PWD: folder };
  for (const [name, value] of Object.entries(parseEnvFile(repository.text(file ?? '')))) {
    if (!isPlaceholder(value))
      env[name] = repository.secrets.hide(
        name,
        value.includes('${') ? interpolate(value, env) : value,
      );
  }
  return env;
}

interface Loading {
  readonly repository: Repository;
  readonly env: Env;
  readonly loaded: Map<string, Fields>;
}

function load(loading: Loading, file: string): Fields {
  const { repository, env, loaded } = loading;
  if (loaded.has(file)) return loaded.get(file)!;
  if (!isFile(file))
    repository.report(
      `A compose file refers to ${repository.relative(file)}, which does not exist.`,
      'Create it, or fix the `include` or `extends`.',
    );
  const services: Fields = {};
  loaded.set(file, services);
  const data: Fields = JSON.parse(JSON.stringify(repository.data(file)), (_, value) =>
    typeof value === 'string' ? interpolate(value, env) : value,
  );
  const absolute = (path: unknown): string => resolve(dirname(file), string(path));
  for (const path of list(data.include).flatMap((one) => list(fields(one).path ?? one)))
    Object.assign(services, merge(services, load(loading, absolute(path))));
  const own = fields(data.services);
  const extended = (name: string, depth: number): unknown => {
    const service = normalized(fields(own[name]), absolute, env);
    if (service.extends === undefined || depth > 10) return service;
    const { file: other, service: parent = service.extends } = fields(service.extends);
    return merge(
      other ? load(loading, absolute(other))[string(parent)] : extended(string(parent), depth + 1),
      service,
    );
  };
  for (const name of Object.keys(own)) services[name] = merge(services[name], extended(name, 0));
  return services;
}

/** Gives each field one form, and makes paths absolute. */
function normalized(service: Fields, absolute: (path: unknown) => string, env: Env): Fields {
  const variables = (value: unknown): Env => {
    const pairs = isFields(value)
      ? Object.entries(value)
      : list(value).map((one) => string(one).split(/=(.*)/s));
    return Object.fromEntries(
      pairs.map(([name = '', one]) => [name.trim(), string(one ?? env[name])]),
    );
  };
  const build = isFields(service.build) ? service.build : { context: service.build };
  return {
    ...service,
    build: service.build && {
      ...build,
      context: build.context && absolute(build.context),
      args: variables(build.args),
    },
    environment: variables(service.environment),
    env_file: list(service.env_file).map((one) => absolute(fields(one).path ?? one)),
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
