/** The programs of a package, checked without a compose file. */

import * as shlex from 'shlex';
import { basename, dirname, join } from '../../../base/paths.ts';
import { anyOf } from '../../../base/patterns.ts';
import { readDockerfile } from '../../../formats/dockerfile.ts';
import { signs } from '../../signs.ts';
import { fields, type Repository } from '../repository.ts';
import { dependenciesOf, importsClient, listens, readCode } from './code.ts';
import { type Launch, launchesOf, plainLaunch, scriptsOf } from './commands.ts';
import { applicationsIn, packagesIn, sourceOf } from './entries.ts';

const startScripts = ['start', 'start:prod', 'dev', 'start:dev', 'serve', 'server', 'watch'];
const role = anyOf(
  /consum|produc(e|er)\b|subscriber|publisher|listener/i,
  /worker|processor|relay|gateway|service$|^api$/,
);
const tool = /test|lint|build|bench|debug|repl\b|ordeal|scenario|seed|migrat|admin\.|example|demo/i;
const frontEnd =
  /^(react-dom|react-scripts|react-native|next|nuxt|vue|svelte|@angular\/core|expo|astro)$/;
const framework = /^(express|fastify|koa|hono|@hapi\/hapi|@nestjs\/core)$/;

export function isFrontEnd(repository: Repository, folder: string): boolean {
  const { dependencies, devDependencies } = repository.manifest(folder);
  return Object.keys({ ...fields(dependencies), ...fields(devDependencies) }).some((one) =>
    frontEnd.test(one),
  );
}

export function launchesIn(repository: Repository, folder: string): Launch[] {
  const isService = ({ entry }: Launch): boolean => {
    const code = readCode(repository, entry);
    return (
      !/from 'ordeal'/.test(code.text) &&
      (listens(code) || signs.some((one) => importsClient(code, one)))
    );
  };
  const applications = [...applicationsIn(repository, folder).values()];
  if (applications.length > 0)
    return applications.map((entry) => plainLaunch(entry, folder)).filter(isService);

  const scripts = scriptsOf(repository, folder);
  const packages = packagesIn(repository);
  const { name, main, types, exports } = repository.manifest(folder);
  const isImported = packages.some(
    (one) => one !== folder && dependenciesOf(repository, one).includes(name as string),
  );
  const isLibrary =
    isImported ||
    Boolean(types ?? exports) ||
    /(^|\/)(libs?|shared|common)(\/|$)/.test(repository.relative(folder));
  const isBackEnd = !isLibrary && listsBackEnd(repository, folder);

  const image = readDockerfile(repository.text(join(folder, 'Dockerfile')));
  const run = (script: string): Launch[] =>
    launchesOf(repository, folder, shlex.join(['npm', 'run', script]));
  const started =
    [
      launchesOf(repository, folder, `${image.entrypoint} ${image.command}`, image.env),
      ...startScripts.map(run),
    ]
      .map((launches) =>
        launches.filter(
          (one) => one.isSetup || isService(one) || (isBackEnd && one === launches.at(-1)),
        ),
      )
      .find((launches) => launches.some((one) => !one.isSetup)) ?? [];
  const scripted = Object.keys(scripts)
    .filter((script) => !startScripts.includes(script) && !tool.test(script))
    .filter(
      (script) =>
        started.length === 0 ||
        role.test(script) ||
        /^(start|dev|serve)[:-]|:(start|dev)$/.test(script),
    )
    .flatMap(run);
  const loose =
    isLibrary || isFrontEnd(repository, folder)
      ? []
      : looseFiles(repository, folder, started.length > 0);
  const declared =
    started.length === 0 && isBackEnd && typeof main === 'string' && sourceOf(folder, main);
  const others = [
    ...scripted,
    ...[...(declared ? [declared] : []), ...loose].map((entry) => plainLaunch(entry, folder)),
  ].filter((one) => !one.isSetup && !tool.test(basename(one.entry)) && isService(one));
  const imported = new Set(
    [...started, ...others].flatMap(({ entry }) => readCode(repository, entry).files.slice(1)),
  );
  const found = [...started];
  for (const other of others) {
    if (!imported.has(other.entry) && !found.some(({ entry }) => entry === other.entry))
      found.push({ ...other, isOptional: true });
  }
  if (found.length > 0 || !isBackEnd) return found;
  return launchesOf(repository, folder, 'npm run start', {}, true).slice(-1);
}

/** Whether the package depends on a web framework or on the client of a server. */
export const listsBackEnd = (repository: Repository, folder: string): boolean =>
  !isFrontEnd(repository, folder) &&
  dependenciesOf(repository, folder).some(
    (one) => framework.test(one) || signs.some((sign) => sign.packages.includes(one)),
  );

/** Files whose name suggests a program and which are not just modules. */
function looseFiles(repository: Repository, folder: string, hasStart: boolean): string[] {
  return repository
    .find(hasStart ? /^(\/src)?\/[^/]+\.[cm]?[jt]s$/ : /^(\/[^/]+){1,4}\.[cm]?[jt]s$/, folder)
    .filter((file) => {
      const stem = basename(file).replace(/\.\w+$/, '');
      const isNamed = role.test(stem) || (!hasStart && /^(index|main|server|app)$/.test(stem));
      if (
        !isNamed ||
        repository.packageOf(file) !== folder ||
        basename(dirname(file)) === 'scripts'
      )
        return false;
      const text = repository.text(file);
      return !/^(export\b|(module\.)?exports\b)/m.test(text) || /\.listen\(/.test(text);
    })
    .slice(0, 50);
}
