/** `postgres()`: PostgreSQL as a machine of a scenario. */

import type { RealOptions, RealServerMachine } from '../../services/commands/real-option.ts';
import type { Dependency, DependencyMachine } from '../../services/context/dependency.ts';
import { userInfo } from '../../services/servers/login.ts';
import { failingStatements } from '../sql/statements.ts';
import { CancelKeys } from './cancel-keys.ts';
import { type PostgresOptions, settingsOf } from './options.ts';
import { postgresProtocol } from './protocol.ts';
import { realPostgres } from './real/command.ts';

const port = 5432;

const pathOf = (host: string, database: string): string =>
  `${host}:${port}/${encodeURIComponent(database)}`;

export function postgres(
  options: PostgresOptions & { readonly real: true | RealOptions },
): RealServerMachine;
export function postgres(options?: PostgresOptions): DependencyMachine;
export function postgres(
  options: PostgresOptions & { readonly real?: unknown } = {},
): DependencyMachine | RealServerMachine {
  if (options?.real !== undefined) {
    const { real, ...others } = options;
    return real === false ? postgres(others) : realPostgres(real, postgres(others));
  }
  const settings = settingsOf(options);
  const dependency: Dependency = {
    kind: 'postgres',
    port,
    standIn:
      'PostgreSQL ran as WebAssembly. Transactions overlap, but a statement runs alone from its ' +
      'first row until it waits, so a race inside one statement cannot be found.',
    packages: [],
    isDurable: true,
    watches: 'sql',
    delays: [300, 1_500].map((holdMs) => ({ kind: 'slow-commit', holdMs, durationMs: 4_000 })),
    protocol: postgresProtocol,
    responseMask: () => new CancelKeys(),
    failingOperations: (context, service) => failingStatements(context, service, 'postgres'),
    env: (host, { user = 'postgres', password = 'postgres', database = 'postgres' } = {}) => ({
      DATABASE_URL: `postgres://${userInfo(user, password)}${pathOf(host, database)}`,
      PGHOST: host,
      PGPORT: String(port),
      PGUSER: user,
      PGPASSWORD: password,
      PGDATABASE: database,
    }),
    commandEnv: (
      host,
      { user = 'postgres', password = 'postgres', database = 'postgres' } = {},
    ) => ({
      SPRING_DATASOURCE_URL: `jdbc:postgresql://${pathOf(host, database)}`,
      SPRING_DATASOURCE_USERNAME: user,
      SPRING_DATASOURCE_PASSWORD: password,
    }),
    rowClient: async () => (await import('./row-client.ts')).postgresRows,
    attach: async (trial, access) =>
      (await import('./real/reader.ts')).postgresReader(trial, access, settings),
    create: async (trial) => (await import('./database.ts')).Database.create(trial, settings, port),
  };
  return { dependency };
}
