/**
 * Lets a server stand for any database and user. A name that is not listed leads to the database
 * `postgres`. Its own row of `pg_database` holds only the name, privileges and settings.
 */
import { identifier, literal } from '../wire.ts';
import type { Login, OwnConnection } from './connection.ts';

const asName = (name: string): string => `${literal(name)}::name`;

/** The database that has the tables for a name. */
export function storedIn(listed: readonly string[], name: string): string {
  if (!listed.includes(name)) return 'postgres';
  return /^(postgres|template[01])$/.test(name) ? `ordeal_${name}` : name;
}

export function ensureDatabase(admin: OwnConnection, name: string): void {
  if (admin.query(`select from pg_database where datname = ${asName(name)}`).length === 0)
    admin.query(`create database ${identifier(name)}`);
}

/** An unknown role is taken for the `POSTGRES_USER` of a container, which is a superuser. */
export function ensureRole(admin: OwnConnection, name: string): void {
  if (admin.query(`select from pg_roles where rolname = ${asName(name)}`).length === 0)
    admin.query(`create role ${identifier(name)} superuser login`);
}

/** Prepares a connection to `name`, which is stored in `database`. Throws SqlError. */
export function logIn(admin: OwnConnection, user: string, name: string, database: string): Login {
  const direct = { parameters: { user, database }, alias: 0 };
  if (user === 'postgres' && name === database) return direct;
  ensureRole(admin, user);
  ensureDatabase(admin, name);
  const both = `pg_roles r join pg_database d on rolname = ${asName(user)} and datname = ${asName(name)}`;
  // The owner of a database would have run the migrations, and so own what `postgres` owns here.
  const [oid, isNewOwner] = admin.query(
    `select d.oid, has_database_privilege(r.oid, d.oid, 'create') and not pg_has_role(r.oid, 'postgres', 'member') from ${both}`,
  )[0]!;
  if (name !== 'postgres' && isNewOwner === 't')
    admin.query(`grant postgres to ${identifier(user)}`);
  if (name === database) return direct;
  // A start-up packet can have only the settings that its user may change.
  const settings = admin.query(
    `select lower(option_name), option_value
    from ${both}, pg_db_role_setting, pg_options_to_table(setconfig)
    where setrole in (0, r.oid) and setdatabase in (0, d.oid)
    and (rolsuper or option_name not in (select name from pg_settings where context <> 'user'))
    order by setrole, setdatabase`,
  );
  const escaped = settings.map((one) => `--${one.join('=').replace(/[\s\\]/g, '\\$&')}`);
  return { parameters: { user, database, options: escaped.join(' ') }, alias: Number(oid) };
}
