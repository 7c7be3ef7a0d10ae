/**
 * Lets an engine stand for any database and user. Its tables are always in the database `postgres`.
 * The other rows of `pg_database` hold only a name, privileges and settings.
 */
import { assert } from '../../../base/assert.ts';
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

/** `DATABASEOID` of PostgreSQL's `SysCacheIdentifier`. */
const databaseCache = 21;

/**
 * `current_database()` writes the name into the cached row of `pg_database`, against which
 * PostgreSQL also checks a name such as `shop.public.orders`.
 */
export function replaceCurrentDatabase(engine: Engine, name: () => string): void {
  replaceFunctions(engine, {
    current_database(call) {
      const { c, memory } = engine;
      const id = memory.getUint32(engine.addressOf('MyDatabaseId'), true);
      const tuple = c.SearchSysCache1!(databaseCache, BigInt(id) as never);
      // `t_data` of the tuple, and `t_hoff` of its header. The row starts with its OID and name.
      const header = engine.memory.getUint32(tuple + 16, true);
      const row = header + engine.memory.getUint8(header + 22);
      assert(engine.memory.getUint32(row, true) === id, 'the cache has the row of the database');
      const cached = engine.module.HEAPU8.subarray(row + 4, row + 3 + nameBytes);
      new TextEncoder().encodeInto(name(), cached.fill(0));
      c.ReleaseSysCache!(tuple);
      return call.original();
    },
  });
}
