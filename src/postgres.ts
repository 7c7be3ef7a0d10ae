/** `ordeal/postgres`: a PostgreSQL server as a machine of a scenario. */
export type { DependencyMachine } from './kafka-suite/dependencies/dependency.ts';
export type {
  DatabaseOptions,
  PostgresOptions,
  SqlInvariant,
} from './kafka-suite/dependencies/postgres/options.ts';
export { postgres } from './kafka-suite/dependencies/postgres/postgres.ts';
