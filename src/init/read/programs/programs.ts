import { basename, dirname, join, relative } from '../../../base/paths.ts';
import { readDockerfile } from '../../../formats/dockerfile.ts';
import type { Env } from '../../../formats/shell.ts';
import { isUserFile } from '../../../node-runtime/source/sites.ts';
import type { Container } from '../containers/container.ts';
import { readWorkloads, type Workload } from '../containers/kubernetes.ts';
import type { Obstacle, ProjectService } from '../project.ts';
import { isInside, isPackage, type Repository, string, unique } from '../repository.ts';
import { type Code, readCode } from './code.ts';
import { type Launch, launchesOf, plainLaunch } from './commands.ts';
import { packagesIn, pathsFor } from './entries.ts';
import { isFrontEnd, launchesIn } from './packages.ts';

export interface Program extends Launch {
  readonly name: string;
  readonly container: Container | null;
  /** From its Dockerfile. */
  readonly imageEnv: Env;
  /** From its Kubernetes manifest, if no compose file starts it. */
  readonly manifestEnv: Env;
  readonly code: Code;
  /** Set for a real process. */
  readonly command?: readonly string[];
  readonly build?: ProjectService['build'];
  readonly obstacle?: Pick<Obstacle, 'problem' | 'remedy'>;
}

export function findPrograms(repository: Repository, containers: readonly Container[]): Program[] {
  const packages = packagesIn(repository);
  // A package's own scripts come before those of the root that call them.
  const plain = [...packages.slice(1), repository.root].flatMap((folder) =>
    launchesIn(repository, folder),
  );
  const programs: Program[] = [];
  for (const container of containers) {
    const launches = startedBy(repository, container, plain);
    for (const launch of launches) {
      const isRepeated = programs.some(
        (one) =>
          isSame(one, launch) &&
          (launch.isSetup ||
            one.container === container ||
            one.container!.folder !== container.folder),
      );
      const isAlone = launches.every(
        (one) => isSame(one, launch) || (one.isSetup && !launch.isSetup),
      );
      const name = isAlone
        ? container.name
        : `${container.name}-${launch.isSetup ? 'setup' : nameOf(launch.entry)}`;
      if (!isRepeated) programs.push(programOf(repository, launch, container, name));
    }
  }
  const contained = new Set(
    programs.filter((one) => !one.isSetup).map((one) => repository.packageOf(one.entry)),
  );
  for (const launch of plain) {
    const folder =
      isUserFile(launch.entry) && !launch.isSetup ? repository.packageOf(launch.entry) : launch.cwd;
    if (contained.has(folder) || programs.some((one) => isSame(one, launch))) continue;
    const isAlone = !plain.some(
      (one) =>
        !one.isSetup && one.entry !== launch.entry && repository.packageOf(one.entry) === folder,
    );
    const name = launch.isSetup
      ? `${basename(folder)}-setup`
      : isAlone
        ? basename(folder)
        : nameOf(launch.entry);
    programs.push(programOf(repository, launch, null, name));
  }
  const workloadOf = workloadsOf(repository, programs);
  return programs
    .filter(({ container }) => container?.replicas !== 0)
    .map((one) => {
      const own = workloadOf(one);
      return one.container === null && own ? { ...one, manifestEnv: own.env } : one;
    });
}

/** Returns a function that finds the Kubernetes container of a program. */
export function workloadsOf(
  repository: Repository,
  programs: readonly Program[],
): (one: Program) => Workload | undefined {
  const workloads = readWorkloads(repository);
  const isOnly = workloads.length === 1 && programs.filter((one) => !one.isSetup).length === 1;
  return (one) => {
    const packageName = basename(string(repository.manifest(one.cwd).name));
    const keys = [one.name, nameOf(one.entry), packageName].map(keywordsOf).filter(Boolean);
    return keys
      .map((key) => {
        const pod = workloads.filter(({ workload }) => keywordsOf(workload) === key);
        const named = [...pod, ...workloads].find(
          ({ names }) => isOnly || names.map(keywordsOf).includes(key),
        );
        // A name such as `app` has no keyword.
        const main = pod.find(({ isAlone, names }) => isAlone || keywordsOf(names[0]!) === '');
        if (pod.length > 0 && !(named ?? main))
          repository.skipped.add(`no container of ${pod[0]!.workload} has the name of ${one.name}`);
        return named && pod.includes(named) ? named : (main ?? named);
      })
      .find(Boolean);
  };
}

/** A program that the project's files do not mention. */
export const programAt = (repository: Repository, entry: string): Program =>
  programOf(repository, plainLaunch(entry, repository.packageOf(entry)), null, nameOf(entry));

function programOf(
  repository: Repository,
  launch: Launch,
  container: Container | null,
  name: string,
): Program {
  const imageEnv =
    container?.imageEnv ?? readDockerfile(repository.text(join(launch.cwd, 'Dockerfile'))).env;
  return {
    ...launch,
    name,
    container,
    imageEnv,
    manifestEnv: {},
    code: readCode(repository, launch.entry),
  };
}

const isSame = (a: Launch, b: Launch): boolean =>
  a.entry === b.entry && a.args.join() === b.args.join() && (!a.isSetup || a.cwd === b.cwd);

/** The last part of the path that says something. */
const nameOf = (entry: string): string =>
  entry
    .replace(/\.\w+$/, '')
    .split('/')
    .findLast((part) => !/^(index|main|src|bin|www)$/.test(part)) ?? '';

/** The words of a name that tell one service from another. */
export const keywordsOf = (name: string): string =>
  name
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter((word) => !/^(|(micro)?service|svc|ms|server|app)$/.test(word))
    .map((word) => word.replace(/s$/, ''))
    .join('-');

export const containerEnv = ({ imageEnv, fileEnv, env }: Container): Env => ({
  ...imageEnv,
  ...fileEnv,
  ...env,
});

function startedBy(
  repository: Repository,
  container: Container,
  plain: readonly Launch[],
): Launch[] {
  const folders = foldersOf(container).filter((one) => isInside(one, repository.root));
  const env = repository.secrets.hideAll(containerEnv(container));
  const services = plain.filter((one) => !one.isSetup);
  for (const folder of folders) {
    const launches = launchesOf(repository, folder, container.command, env).filter(
      ({ entry, isSetup }) =>
        isSetup ||
        !isFrontEnd(repository, repository.packageOf(entry)) ||
        services.some((one) => one.entry === entry),
    );
    if (launches.length > 0) return launches;
  }
  // The image is built elsewhere, or its command is not understood.
  const key = keywordsOf(container.name);
  const named = services.find(
    ({ entry, cwd }) => key !== '' && [nameOf(entry), basename(cwd)].map(keywordsOf).includes(key),
  );
  const home = container.dockerfile && dirname(container.dockerfile);
  const inside = services.filter(({ entry }) => home !== null && isInside(entry, home));
  const isOther =
    /nginx|python|golang|jdk|temurin/.test(container.image) ||
    /migrat|prisma|seed|test|studio/.test(container.name);
  if (isOther) return [];
  return named
    ? [named]
    : unique(inside.map(({ entry }) => entry)).length === 1
      ? inside.slice(0, 1)
      : [];
}

/** The folders of the project that the working directory may stand for, the likeliest first. */
function foldersOf({ mounts, workdir, context, dockerfile }: Container): string[] {
  const mounted = mounts
    .filter(({ to }) => isInside(workdir, to))
    .map(({ from, to }) => join(from.replace(/\/package[^/]*json$/, ''), relative(to, workdir)))
    .sort((a, b) => b.length - a.length);
  if (context === null) return mounted;
  const copied = mounts.map(({ from }) => from);
  const packages = [
    ...mounted,
    dirname(dockerfile!),
    ...pathsFor(context, workdir),
    context,
    ...copied,
  ].filter(isPackage);
  return unique([...packages, context]);
}
