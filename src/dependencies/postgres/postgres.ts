/** `postgres()`: PostgreSQL as a machine of a scenario. */

import type { Dependency, DependencyMachine } from '../../services/dependency.ts';
import type { RealOptions, RealServerMachine } from '../../services/servers/real-option.ts';
import { sqlCalls } from '../sql/sql-calls.ts';
import { failingStatements } from '../sql/statements.ts';
import { type PostgresOptions, settingsOf } from './options.ts';
import { postgresProtocol } from './protocol.ts';
import { realPostgres } from './real/command.ts';

const port = 5432;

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
    calls: sqlCalls,
    failingOperations: (context, service) => failingStatements(context, service, 'postgres'),
    env: (host) => ({
      DATABASE_URL: `postgres://postgres:postgres@${host}:${port}/postgres`,
      ...{ PGHOST: host, PGPORT: String(port) },
      ...{ PGUSER: 'postgres', PGPASSWORD: 'postgres', PGDATABASE: 'postgres' },
    }),
    commandEnv: (host) => ({
      SPRING_DATASOURCE_URL: `jdbc:postgresql://${host}:${port}/postgres`,
      SPRING_DATASOURCE_USERNAME: 'postgres',
      SPRING_DATASOURCE_PASSWORD: 'postgres',
    }),
    attach: async (trial, access) =>
      (await import('./real/reader.ts')).postgresReader(trial, access, settings),
    create: async (trial) => (await import('./database.ts')).Database.create(trial, settings, port),
  };
  return { dependency };
}
