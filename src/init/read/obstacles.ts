import { LOCKS } from 'package-manager-detector/constants';
import { dirname, join } from '../../base/paths.ts';
import { isFile } from '../../node-runtime/loader/package-files.ts';
import { asRealProcess } from '../steps.ts';
import type { Container } from './containers/container.ts';
import { prismaProblem } from './prisma.ts';
import { installedAt } from './programs/code.ts';
import { scriptsOf } from './programs/commands.ts';
import { packagesIn } from './programs/entries.ts';
import { listsBackEnd } from './programs/packages.ts';
import type { Program } from './programs/programs.ts';
import { fields, isInside, isPackage, type Repository, unique } from './repository.ts';

/** A system, the packages of its clients, and how an ORM or a framework selects it. */
const systems: readonly [name: string, packages: RegExp, selected?: RegExp][] = [
  ['SQLite', /^((better-)?sqlite3?|(node|bun):sqlite|@libsql\/client)$/, /sqlite/],
  ['SQL Server', /^(mssql|tedious)$/, /^(mssql|sqlserver)$/],
  ['Oracle Database', /^oracledb$/, /^oracle/],
  ['Elasticsearch', /^(@elastic\/|@nestjs\/)?elasticsearch$/],
  ['OpenSearch', /^@opensearch-project\//],
  ['RabbitMQ', /^(amqplib|amqp-connection-manager|@golevelup\/nestjs-rabbitmq)$/, /^RMQ$/],
  ['Cassandra', /^(cassandra-driver|express-cassandra)$/],
  ['gRPC', /^(grpc|@grpc\/grpc-js|nice-grpc)$/, /^GRPC$/],
  ['NATS', /^(nats|node-nats-streaming|@nats-io\/.*)$/, /^NATS$/],
  ['MQTT', /^mqtt$/, /^MQTT$/],
  ['ClickHouse', /^(@clickhouse\/client|clickhouse)$/],
  ['DynamoDB', /^(@aws-sdk\/client-dynamodb|dynamoose)$/],
  ['Neo4j', /^neo4j-driver$/],
  ['Memcached', /^(memcached|memjs)$/],
  ['Temporal', /^@temporalio\//],
];
const selection =
  /\b(?:type|dialect|client|provider)\s*[:=]\s*['"]([\w-]+)['"]|\bTransport\.(\w+)/g;
const languages: readonly [name: string, manifest: RegExp][] = [
  ['Java', /\/(pom\.xml|build\.gradle(\.kts)?)$/],
  ['Go', /\/go\.mod$/],
  ['Python', /\/(requirements\.txt|pyproject\.toml|Pipfile)$/],
  ['C#', /\.csproj$/],
  ['Rust', /\/Cargo\.toml$/],
  ['PHP', /\/composer\.json$/],
  ['Ruby', /\/Gemfile$/],
];
const processors =
  /debezium\/(connect|server)|[-/]connect(-base)?$|ksql(db)?-server|(^|\/)(flink|spark)$/;
/** The order in a project that has several lock files. */
const preferredInstallers = ['pnpm', 'npm', 'yarn'] as const;

export function checkProgram(repository: Repository, program: Program): void {
  const { name, code } = program;
  checkInstalled(repository, program);
  const hasPrisma = /\bPrismaClient\b/.test(code.text);
  const folders = code.files.map((file) => repository.packageOf(file));
  const schemas = hasPrisma
    ? repository.find(/\.prisma$/).filter((file) => folders.includes(repository.packageOf(file)))
    : [];
  const text = [code.text, ...schemas.map((file) => repository.text(file))].join('\n');
  const selected = [...text.matchAll(selection)].map((match) => match[1] ?? match[2]!);
  const asCommand = asRealProcess(program.entry, repository.root);
  const imported = [...code.imported];
  for (const [system, packages, selector] of systems) {
    const hasDriver = hasPrisma || [...code.listed].some((one) => packages.test(one));
    if (
      imported.some((one) => packages.test(one)) ||
      (hasDriver && selected.some((one) => selector?.test(one)))
    )
      repository.report(
        `${system} cannot be simulated.`,
        `Run the service as a real process, and then add its server (ordeal docs servers): ${asCommand}`,
        name,
        true,
      );
  }
  const problem = prismaProblem(repository, program);
  if (problem) repository.report(problem, `Run it as a real process: ${asCommand}`, name);
}

function checkInstalled(
  repository: Repository,
  { name, code, cwd, entry, isSetup }: Program,
): void {
  const tool = /\/node_modules\/([^/]+)/.exec(entry)?.[1];
  for (const folder of unique([cwd, ...code.files.map((file) => repository.packageOf(file))])) {
    const { dependencies, devDependencies } = repository.manifest(folder);
    const listed = Object.keys({ ...fields(dependencies), ...fields(devDependencies) });
    const needed = listed.filter((one) => code.imported.has(one) || one === tool);
    const home =
      repository
        .upFrom(folder)
        .find(
          (one) => repository.manifest(one).workspaces || isFile(join(one, 'pnpm-workspace.yaml')),
        ) ?? folder;
    const used = Object.entries(LOCKS).flatMap(([file, name]) =>
      isFile(join(home, file)) ? name : [],
    );
    const installer = preferredInstallers.find((one) => used.includes(one)) ?? used[0] ?? 'npm';
    const place = home === repository.root ? "the project's root" : repository.relative(home);
    const install = `Run \`${installer} install\` in ${place}.`;
    if (isSetup && repository.obstacles.some(({ remedy }) => remedy === install)) continue;
    if (needed.some((one) => installedAt(folder, one) === undefined))
      repository.report(`The dependencies are not installed in ${place}.`, install, name);
    else if (tool !== undefined && !isFile(entry))
      repository.report(
        `${name} needs ${tool}, which is not installed.`,
        `Run \`${installer} add -D ${tool}\` in ${place}.`,
        name,
      );
  }
}

/** `containers` are those that are neither a program nor a server. */
export function checkOthers(
  repository: Repository,
  programs: readonly Program[],
  containers: readonly Container[],
): void {
  const remedy = "The scenario runs without it. Supply what it writes with the scenario's `load`.";
  for (const { name, image } of containers.filter((one) => processors.test(one.image)))
    repository.report(`The container ${name} (${image}) cannot be simulated.`, remedy);
  for (const [language, manifest] of languages) {
    const folders = unique(repository.find(manifest).map((file) => dirname(file)));
    for (const folder of folders) {
      const isBuilt =
        isFile(join(folder, 'Dockerfile')) || containers.some(({ context }) => context === folder);
      const isBeside =
        repository.packageOf(join(folder, 'Dockerfile')) === repository.root &&
        folder !== repository.root &&
        !/scripts|infra|android/.test(repository.relative(folder));
      const isPart = folders.some((other) => other !== folder && isInside(folder, other));
      const isFound = programs.some(({ command, entry }) => command && isInside(entry, folder));
      if (
        !isPart &&
        !isFound &&
        (programs.length === 0 || ((isBuilt || isBeside) && !isPackage(folder)))
      )
        repository.report(
          `${folder === repository.root ? 'The project' : repository.relative(folder)} is written in ${language}, and no program of it was found to run.`,
          "The scenario runs without it. Add it as a machine with a `command`, or run init --command '…'.",
        );
    }
  }
}

export function checkEntries(
  repository: Repository,
  containers: readonly Container[],
  programs: readonly Program[],
): void {
  for (const folder of packagesIn(repository)) {
    const isStarted =
      'start' in scriptsOf(repository, folder) ||
      containers.some(({ context }) => context === folder);
    if (
      isStarted &&
      listsBackEnd(repository, folder) &&
      !programs.some(({ entry, cwd }) => isInside(entry, folder) || cwd === folder)
    )
      repository.report(
        `No entry file was found for ${repository.relative(join(folder, 'package.json'))}.`,
        'Name the file with --entry, or add a "start" script that runs it.',
      );
  }
}
