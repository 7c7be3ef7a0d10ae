/** Finds the Compose files of a repository, and loads the project of each folder. */
import { basename, dirname, join } from '../../../base/paths.ts';
import { isFile } from '../../../node-runtime/loader/package-files.ts';
import type { Caller } from '../../compose/caller.ts';
import { listedFiles, load } from '../../compose/load.ts';
import { merge } from '../../compose/merge.ts';
import { Reader } from '../../compose/reader.ts';
import type { Service } from '../../compose/service.ts';
import { plainScope } from '../../compose/variables.ts';
import { fields, type Repository, unique } from '../repository.ts';
import { envFileFor, isExample, isPlaceholder } from '../variables/env-file.ts';
import { type Container, containerOf } from './container.ts';

type Services = Record<string, Service>;

const composeFile = /\/([^/]*[.-])?compose([._-][^/]*)?\.ya?ml$|\/(docker|compose)\/[^/]*\.ya?ml$/i;
/** Not every YAML file in a folder named `docker` is a Compose file. */
const topKey = /^(\{? *")?(services|include)"?\s*:/m;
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
    .filter((file) => /compose/i.test(basename(file)) || topKey.test(repository.text(file)))
    .slice(0, 100);
  const { root } = repository;
  const listsFiles = repository.text(envFileFor(join(root, '.env')) ?? '').includes('COMPOSE_FILE');
  const loaded = new Set<string>();
  const containers: Container[] = [];
  for (const folder of unique([
    ...(listsFiles ? [root] : []),
    ...files.map((one) => dirname(one)),
  ])) {
    // A service's own compose file is an alternative to the one that builds it from above.
    if (containers.some(({ context }) => context === folder)) continue;
    const reader = new Reader(lenientCaller(repository));
    const own = files.filter((one) => dirname(one) === folder && !loaded.has(one));
    const services = servicesIn(repository, reader, folder, own);
    for (const file of reader.parsed.keys()) loaded.add(file);
    for (const name of startOrder(services))
      containers.push(containerOf(repository, name, folder, services[name]!));
  }
  return containers;
}

/** The services of the project that Compose would run in `folder`, and those that its variants add. */
function servicesIn(
  repository: Repository,
  reader: Reader,
  folder: string,
  files: readonly string[],
): Services {
  const [nearest] = repository.upFrom(folder).flatMap((one) => envFileFor(join(one, '.env')) ?? []);
  const envFiles = nearest === undefined ? [] : [{ path: nearest, isOptional: true }];
  const scope = reader.scopeOf(envFiles, plainScope({ PWD: folder }));
  const servicesOf = (paths: readonly string[]): Services =>
    fields(load(reader, paths, dirname(paths[0] ?? folder), scope).services) as Services;
  const sorted = files.toSorted((a, b) => rank(a) - rank(b));
  const listed = nearest && dirname(nearest) === folder ? listedFiles(folder, scope) : [];
  const services = servicesOf(listed.length > 0 ? listed : sorted.filter((one) => rank(one) < 2));
  for (const variant of sorted) {
    if (reader.parsed.has(variant)) continue;
    // A variant such as `compose.prod.yml` does not change a service that is complete.
    for (const [name, service] of Object.entries(servicesOf([variant])))
      if (!(services[name]?.image || services[name]?.build))
        services[name] = merge(service, services[name]) as Service;
  }
  return services;
}

/** A repository may have broken files and unset variables. No problem keeps init from the rest. */
function lenientCaller(repository: Repository): Caller {
  return {
    secrets: repository.secrets,
    text(file) {
      if (!isFile(file))
        repository.report(
          `The Compose project refers to ${repository.relative(file)}, which does not exist.`,
          'Create it, or fix the `include`, `extends` or `COMPOSE_FILE`.',
        );
      return repository.text(file);
    },
    // The secrets of all files are replaced later.
    isPrivate: () => false,
    isUnset: isPlaceholder,
    // A missing variable gets its value when the service starts.
    onMissing() {},
    onUnreadable: (place, problem) =>
      repository.report(`${repository.relative(place)}: ${problem}.`, 'Then run init again.'),
    onInvalid: (place, problem) =>
      repository.skipped.add(`${repository.relative(place)}: ${problem}`),
  };
}

function startOrder(services: Services): string[] {
  const left = new Set(Object.keys(services));
  const visit = (name: string): string[] =>
    left.delete(name)
      ? [...Object.keys(services[name]!.depends_on ?? {}).flatMap(visit), name]
      : [];
  return Object.keys(services).flatMap(visit);
}
