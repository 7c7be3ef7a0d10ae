/** Reads how a repository runs from its files. It runs none of the repository's code. */

import { basename, resolve } from '../../base/paths.ts';
import { isFile, realPath } from '../../node-runtime/loader/package-files.ts';
import { isSecretName } from '../../services/secret-names.ts';
import { signs } from '../signs.ts';
import { readContainers } from './containers/compose.ts';
import { addMigrations, setupFor } from './migrations.ts';
import { checkEntries, checkOthers, checkProgram } from './obstacles.ts';
import { findPrograms, type Program, programAt, workloadsOf } from './programs/programs.ts';
import type { Project, ProjectService } from './project.ts';
import { findRealPrograms, programFor } from './real/programs.ts';
import { attempt, isInside, Repository, string, unique } from './repository.ts';
import { serversIn } from './servers.ts';
import { serviceOf } from './service.ts';
import { unknownServersOf } from './unknown-servers.ts';
import { environmentOf } from './variables/environment.ts';
import { type Reading, sqlLink, type Wired, wire } from './wiring.ts';

/**
 * With `entry`, the services are that file and the programs that set up its database. With
 * `command`, that is the only one. A file that cannot be read is an obstacle, not an exception.
 */
export function readProject(root: string, entry?: string, command?: string[]): Project {
  const real = (path: string): string => attempt(() => realPath(path)) ?? path;
  const repository = new Repository(real(resolve(root)));
  const containers = readContainers(repository);
  const reading = { repository, servers: serversIn(containers) };
  const others = containers.filter(({ image }) => !signs.some(({ images }) => images.test(image)));
  const simulated = command ? [] : findPrograms(repository, others);
  const left = others.filter((one) => !simulated.some(({ container }) => container === one));
  const realOnes = entry === undefined ? findRealPrograms(repository, left) : [];
  // A service that the simulation cannot host keeps its variables and servers as a real process.
  const isNamed = (one: Program): boolean =>
    command!.some((word) => resolve(repository.root, word) === one.entry);
  if (command) realOnes.unshift(...findPrograms(repository, others).filter(isNamed));
  const found = [...simulated, ...(command ? programFor(repository, realOnes, command) : realOnes)];
  const startable = found.filter(({ obstacle }) => command || !obstacle);
  const programs =
    entry === undefined ? startable : only(repository, found, real(resolve(root, entry)));
  const takeName = uniqueNames();
  const named = (program: Program): Program => ({ ...program, name: takeName(program.name) });
  const running = programs.filter((one) => !one.isSetup).map((one) => wire(reading, named(one)));
  const setups = setupsOf(repository, programs, running).map((one) =>
    wireSetup(reading, named(one), running),
  );
  const all = [...setups, ...running];
  addMigrations(reading, all);
  for (const { program } of [...running, ...setups])
    if (!program.command) checkProgram(repository, program);
  if ((entry ?? command) === undefined) {
    for (const { obstacle } of found)
      if (obstacle) repository.report(obstacle.problem, obstacle.remedy);
    checkEntries(repository, others, found);
    checkOthers(
      repository,
      found,
      others.filter((one) => !found.some(({ container }) => container === one)),
    );
  }
  const workloadOf = workloadsOf(repository, found);
  const services = all.map((one): ProjectService => {
    const livenessProbe = !one.program.isSetup && workloadOf(one.program)?.probe();
    return { ...serviceOf(reading, one, all), ...(livenessProbe && { livenessProbe }) };
  });
  const used = all.flatMap(({ links }) => links.map(({ server }) => server));
  const servers = reading.servers.filter((one) => entry === undefined || used.includes(one));
  const addresses = [...services, ...servers].flatMap((one) => one.addresses);
  return {
    root: repository.root,
    name: uniqueNames()(
      basename(string(repository.manifest(repository.root).name) || repository.root),
    ),
    unknownServers: unknownServersOf(
      repository,
      others.filter((one) => !found.some(({ container }) => container === one)),
      found,
    ),
    services: services.map((service, at) => ({
      ...service,
      env: { ...sharedSecrets(repository, all[at]!, services), ...service.env },
      // Where two machines claim an address, the files do not say which one listens.
      addresses: service.addresses.filter(
        (one) => addresses.indexOf(one) === addresses.lastIndexOf(one),
      ),
    })),
    servers: servers.map((server) => ({
      kind: server.signs.kind,
      name: takeName(
        services.some(({ name }) => name === server.name) ? `${server.name}-server` : server.name,
      ),
      addresses: server.addresses,
      env: repository.secrets.hideAll(server.containers[0]?.env ?? {}),
      migrations: server.migrations,
    })),
    obstacles: repository.obstacles,
    skipped: [...repository.skipped],
    ignored: unique(all.flatMap(({ environment }) => environment.ignored)),
  };
}

function only(repository: Repository, programs: readonly Program[], entry: string): Program[] {
  if (!isFile(entry)) {
    repository.report(
      `${repository.relative(entry)} is not a file.`,
      'Give --entry the file that starts the service.',
    );
    return [];
  }
  const program = programs.find((one) => one.entry === entry) ?? programAt(repository, entry);
  return [
    ...programs.filter((one) => one.isSetup && one !== program && one.cwd === program.cwd),
    { ...program, isSetup: false },
  ];
}

export function uniqueNames(): (wanted: string) => string {
  const taken = new Set<string>();
  return (wanted) => {
    const base =
      wanted
        .toLowerCase()
        .replace(/[^a-z\d]+/g, '-')
        .replace(/^[^a-z]+|-$/g, '') || 'service';
    let name = base;
    for (let number = 2; taken.has(name); number++) name = `${base}-${number}`;
    taken.add(name);
    return name;
  };
}

/** Those that a start command runs, and one for each other package that has migration programs. */
function setupsOf(
  repository: Repository,
  programs: readonly Program[],
  running: readonly Wired[],
): Program[] {
  const setups = programs.filter((one) => one.isSetup);
  for (const { program, links } of running) {
    const setup = sqlLink(links) && !program.command && setupFor(repository, program);
    if (setup && !setups.some(({ cwd, entry }) => cwd === setup.cwd && entry === setup.entry))
      setups.unshift(setup);
  }
  return setups;
}

/** A migration tool loads its configuration at run time, so it is wired as its service is. */
function wireSetup(reading: Reading, program: Program, running: readonly Wired[]): Wired {
  const beside = running.filter(
    (one) => isInside(one.program.entry, program.cwd) && sqlLink(one.links),
  );
  const owner = beside.find((one) => one.program.container === program.container) ?? beside[0];
  if (owner === undefined) return wire(reading, program);
  return { ...owner, program, environment: environmentOf(reading.repository, program) };
}

/** Overrides each secret of an env file that another service holds as a placeholder. */
function sharedSecrets(
  { secrets }: Repository,
  { environment }: Wired,
  services: readonly ProjectService[],
): Record<string, string> {
  const stated = services.flatMap(({ env }) => Object.values(env));
  const hidden = Object.entries(environment.values)
    .filter(([name]) => isSecretName(name))
    .map(([name, value]) => [name, secrets.placeholder(value)] as const);
  return Object.fromEntries(hidden.filter(([, value]) => stated.includes(value)));
}
