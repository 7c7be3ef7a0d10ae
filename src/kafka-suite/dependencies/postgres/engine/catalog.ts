/**
 * Lets an engine stand for any database and user. Its tables are always in the database `postgres`.
 * The other rows of `pg_database` hold only a name, privileges and settings.
 */
import { identifier, literal } from '../wire.ts';
import type { Engine } from './engine.ts';
import { replaceFunctions } from './hooks.ts';

const nameBytes = 64;
const asName = (name: string): string => `${literal(name)}::name`;

export function ensureDatabase(engine: Engine, name: string): void {
  if (engine.query(`select from pg_database where datname = ${asName(name)}`).length === 0)
    engine.query(`create database ${identifier(name)}`);
}

/** An unknown role is taken for the `POSTGRES_USER` of a container, which is a superuser. */
export function ensureRole(engine: Engine, name: string): void {
  if (engine.query(`select from pg_roles where rolname = ${asName(name)}`).length === 0)
    engine.query(`create role ${identifier(name)} superuser login`);
}

/** Call it between transactions. Returns the settings of `ALTER ROLE` and `ALTER DATABASE`. */
export function logIn(engine: Engine, user: string, database: string): [string, string][] {
  ensureRole(engine, user);
  ensureDatabase(engine, database);
  const both = `pg_roles r join pg_database d on rolname = ${asName(user)} and datname = ${asName(database)}`;
  // The owner of a database would have run the migrations, and so own what `postgres` owns here.
  const isNewOwner = `has_database_privilege(r.oid, d.oid, 'create') and not pg_has_role(r.oid, 'postgres', 'member')`;
  if (database !== 'postgres' && engine.query(`select from ${both} where ${isNewOwner}`).length > 0)
    engine.query(`grant postgres to ${identifier(user)}`);
  return engine.query(
    `select lower(option_name), option_value
    from ${both}, pg_db_role_setting, pg_options_to_table(setconfig)
    where setrole in (0, r.oid) and setdatabase in (0, d.oid) order by setrole, setdatabase`,
  ) as [string, string][];
}

export function replaceCurrentDatabase(engine: Engine, name: () => string): void {
  replaceFunctions(engine, {
    current_database(call) {
      const address = Number(call.original());
      const result = engine.module.HEAPU8.subarray(address, address + nameBytes - 1);
      new TextEncoder().encodeInto(name(), result.fill(0));
      return BigInt(address);
    },
  });
}
