/** `ordeal/postgres`: a PostgreSQL server as a machine of a scenario. */

import type { PostgresOptions } from './dependencies/postgres/options.ts';
import { postgres as declared } from './dependencies/postgres/postgres.ts';
import type { DependencyMachine } from './kafka-services/context.ts';
import type { RealOptions, RealServerMachine } from './services/commands/real-option.ts';

export type {
  DatabaseOptions,
  PostgresOptions,
  SqlInvariant,
} from './dependencies/postgres/options.ts';
export type { DependencyMachine } from './kafka-services/context.ts';

/**
 * A PostgreSQL server for the `machines` of a scenario. Services get its address in `DATABASE_URL`
 * and the `PG…` variables. With `real`, the installed server runs. Throws InvalidInputError.
 */
export const postgres: {
  (options: PostgresOptions & { readonly real: true | RealOptions }): RealServerMachine;
  (options?: PostgresOptions): DependencyMachine;
} = declared;
