/** `mysql()`: a real MySQL or MariaDB server in lock-step, as a machine of a scenario. */
import type { Dependency, DependencyMachine } from '../../services/context/dependency.ts';
import type { ServerLaunch, ServerProgram } from '../../services/context/real-server.ts';
import { userInfo } from '../../services/servers/login.ts';
import { failingStatements } from '../sql/statements.ts';
import { MysqlDecoder } from './decoder.ts';
import { defaultDatabase, type MysqlOptions, port, settingsOf } from './options.ts';

const standIn =
  'ran in lock-step. A statement runs alone until it waits for a lock, and a crash keeps every commit.';

/** The real server never crashes, so it need not sync. */
const serverSettings = [
  ...['datadir={{dir}}/data', 'socket={{dir}}/socket', 'pid-file={{dir}}/pid', 'user=root'],
  ...['skip-networking', 'secure-file-priv={{dir}}/data', 'local-infile=0', 'event-scheduler=OFF'],
  ...['innodb-flush-log-at-trx-commit=0', 'innodb-flush-method=nosync', 'skip-innodb-doublewrite'],
  ...['innodb-buffer-pool-size=64M', 'innodb-stats-persistent=0', 'loose-skip-symbolic-links'],
  ...['character-set-server=utf8mb4', 'default-time-zone=+00:00', 'max-connections=500'],
];

const pathOf = (host: string, database: string): string =>
  `${host}:${port}/${encodeURIComponent(database)}`;

function launch(path: string, version: string): ServerLaunch {
  const flags = (...more: string[]): string[] => [
    '--no-defaults',
    ...[...serverSettings, ...more].map((one) => `--${one}`),
  ];
  if (!version.includes('MariaDB')) {
    const own = flags('skip-log-bin', 'innodb-redo-log-capacity=16M');
    return {
      prepare: [path, ...own, '--initialize-insecure'],
      words: [path, ...own, '--mysqlx=OFF'],
    };
  }
  const own = flags('innodb-log-file-size=16M', 'skip-sync-frm');
  const installer = path.replace(/s?bin\/[^/]+$/, 'bin/mariadb-install-db');
  return {
    prepare: [
      installer,
      ...own.filter((one) => !/^--(user|secure)/.test(one)),
      '--auth-root-authentication-method=normal',
      '--skip-test-db',
    ],
    words: [path, ...own],
  };
}

export function mysql(options: MysqlOptions = {}): DependencyMachine {
  const settings = settingsOf(options);
  const server: ServerProgram = {
    path: settings.program,
    variables: ['ORDEAL_MYSQLD'],
    names: ['mysqld', 'mariadbd'],
    inWorkflow: 'sudo apt-get update && sudo apt-get install -y mariadb-server',
    remedy: 'apt-get install mariadb-server',
    launch,
  };
  const dependency: Dependency = {
    kind: 'mysql',
    port,
    standIn: `MySQL ${standIn}`,
    packages: [],
    server,
    isDurable: true,
    watches: 'sql',
    delays: [300, 1_500].map((holdMs) => ({ kind: 'slow-commit', holdMs, durationMs: 4_000 })),
    protocol: () => new MysqlDecoder(),
    failingOperations: (context, service) => failingStatements(context, service, 'mysql'),
    env: (host, { user = 'root', password = 'root', database = defaultDatabase } = {}) => ({
      DATABASE_URL: `mysql://${userInfo(user, password)}${pathOf(host, database)}`,
      MYSQL_HOST: host,
      MYSQL_PORT: String(port),
      MYSQL_USER: user,
      MYSQL_PASSWORD: password,
      MYSQL_DATABASE: database,
    }),
    commandEnv: (host, { user = 'root', password = 'root', database = defaultDatabase } = {}) => ({
      SPRING_DATASOURCE_URL: `jdbc:mysql://${pathOf(host, database)}`,
      SPRING_DATASOURCE_USERNAME: user,
      SPRING_DATASOURCE_PASSWORD: password,
    }),
    rowClient: async () => (await import('./row-client.ts')).mysqlRows,
    attach: async (trial, access) =>
      (await import('./real/reader.ts')).mysqlReader(trial, access, settings),
    create: async (trial) =>
      new (await import('./server.ts')).MysqlServer(trial, settings, server).open(standIn),
  };
  return { dependency };
}
