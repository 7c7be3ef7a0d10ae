/** `mongodb()`: a real mongod in lock-step, as a machine of a scenario. */
import type { Dependency, DependencyMachine } from '../../services/context/dependency.ts';
import type { ServerProgram } from '../../services/context/real-server.ts';
import { type ServerLogin, userInfo } from '../../services/servers/login.ts';
import { wallEpochMs } from '../../sim/clock.ts';
import { failingCommands } from './calls.ts';
import { MongodbDecoder } from './decoder.ts';
import { type MongodbOptions, port, settingsOf } from './options.ts';

const standIn =
  'ran in lock-step, as a replica set of one member. A command runs alone until it waits for a ' +
  'transaction, and a crash keeps every write. A transaction ends 5 s after its connection. ' +
  'Write concerns and maxTimeMS have no effect.';

/** The server's own timeouts would count real time. */
const parameters = [
  'ttlMonitorEnabled=false',
  'transactionLifetimeLimitSeconds=86400',
  'diagnosticDataCollectionEnabled=false',
];

function urlOf(host: string, login: ServerLogin = {}, ...options: string[]): string {
  const { user = 'root', password, database = 'app', authSource = 'admin' } = login;
  const account = password === undefined ? '' : userInfo(user, password);
  const query = account ? [...options, `authSource=${encodeURIComponent(authSource)}`] : options;
  const url = `mongodb://${account}${host}:${port}/${encodeURIComponent(database)}`;
  return query.length === 0 ? url : `${url}?${query.join('&')}`;
}

export function mongodb(options: MongodbOptions = {}): DependencyMachine {
  const settings = settingsOf(options);
  // Init scripts can read the date.
  const settingsAt = (startMs: number = wallEpochMs): typeof settings =>
    startMs === wallEpochMs ? settings : settingsOf(options, startMs);
  const server: ServerProgram = {
    path: settings.program,
    variables: ['ORDEAL_MONGOD', 'MONGOMS_SYSTEM_BINARY'],
    names: ['mongod'],
    downloads: [
      'node_modules/.cache/mongodb-memory-server',
      'node_modules/.cache/mongodb-binaries',
      '.cache/mongodb-binaries',
    ],
    inWorkflow:
      '$CONDA/bin/conda create -qy -p ~/mongodb --override-channels -c conda-forge mongodb' +
      ' && echo ORDEAL_MONGOD=$HOME/mongodb/bin/mongod >> $GITHUB_ENV',
    remedy: 'npm install --save-dev mongodb-memory-server',
    launch: (path) => ({
      words: [
        ...[path, '--dbpath={{dir}}', '--bind_ip={{dir}}/socket', '--nounixsocket', '--quiet'],
        ...[
          '--replSet=ordeal',
          '--oplogSize=128',
          '--wiredTigerCacheSizeGB=0.25',
          '--slowms=60000',
        ],
        ...parameters.map((one) => `--setParameter=${one}`),
      ],
    }),
  };
  const envOf = (url: string): Record<string, string> =>
    Object.fromEntries(
      ['MONGO_URL', 'MONGO_URI', 'MONGODB_URL', 'MONGODB_URI'].map((name) => [name, url]),
    );
  const dependency: Dependency = {
    kind: 'mongodb',
    port,
    standIn: `MongoDB ${standIn}`,
    packages: [],
    server,
    isDurable: true,
    watches: 'collection',
    reportsWrites: true,
    protocol: () => new MongodbDecoder(),
    failingOperations: failingCommands,
    env: (host, login) => envOf(urlOf(host, login)),
    // A real process cannot resolve the name that the replica set advertises.
    commandEnv: (host, login) => envOf(urlOf(host, login, 'directConnection=true')),
    rowClient: async () => (await import('./row-client.ts')).mongodbRows,
    attach: async (trial, access) =>
      new (await import('./real/reader.ts')).MongoReader(trial, access, settingsAt(trial.startMs)),
    create: async (trial) =>
      new (await import('./server.ts')).MongoServer(trial, settingsAt(trial.startMs), server).open(
        standIn,
      ),
  };
  return { dependency };
}
