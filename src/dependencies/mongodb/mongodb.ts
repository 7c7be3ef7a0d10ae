/** `mongodb()`: a real mongod in lock-step, as a machine of a scenario. */
import type { Dependency, DependencyMachine } from '../../services/dependency.ts';
import type { ServerProgram } from '../../services/lock-step/real-server.ts';
import { wallEpochMs } from '../../sim/clock.ts';
import { failingCommands, mongodbCalls } from './calls.ts';
import { type MongodbOptions, port, settingsOf } from './options.ts';
import { mongodbProtocol } from './protocol.ts';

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
  const urlOf = (host: string): string => `mongodb://${host}:${port}/app`;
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
    protocol: mongodbProtocol,
    calls: mongodbCalls,
    failingOperations: failingCommands,
    env: (host) => envOf(urlOf(host)),
    // A real process cannot resolve the name that the replica set advertises.
    commandEnv: (host) => envOf(`${urlOf(host)}?directConnection=true`),
    attach: async (trial, access) =>
      new (await import('./real/reader.ts')).MongoReader(trial, access, settingsAt(trial.startMs)),
    create: async (trial) =>
      new (await import('./server.ts')).MongoServer(trial, settingsAt(trial.startMs), server).open(
        standIn,
      ),
  };
  return { dependency };
}
