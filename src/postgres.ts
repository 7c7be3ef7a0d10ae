/** `ordeal/postgres`: a PostgreSQL server as a machine of a scenario. */

export type {
  DatabaseOptions,
  PostgresOptions,
  SqlInvariant,
} from './dependencies/postgres/options.ts';
export { postgres } from './dependencies/postgres/postgres.ts';
export type { DependencyMachine } from './services/dependency.ts';
