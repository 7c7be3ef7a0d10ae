import { expect, it } from 'vitest';
import { flow, trial } from '../../../src/index.ts';
import { postgres } from '../../../src/postgres.ts';
import { base, id, script } from '../../kafka-services/kit.ts';

/** `steps` has the expected value of each query. */
async function run(options, steps, more = {}) {
  const app = {
    entry: new URL('queries.mjs', import.meta.url),
    args: Object.keys(steps),
    restart: 'on-failure',
  };
  const machines = { db: postgres(options), app };
  const workload = { producers: 0, consumers: 0 };
  const done = await trial({ ...base, load: [], workload, machines, ...more }, { seed: 1 });
  expect(done.history.processes.reports.map(({ facts }) => facts.id)).toEqual(Object.values(steps));
  return done;
}

const init = 'create table t (id text)';
const faults = script(
  { kind: 'power-loss', target: 'db', atMs: 1_500, durationMs: 100 },
  { kind: 'restart', target: 'db', atMs: 3_500, durationMs: 100 },
);

it('leads any name to the default database, also one that a service creates', async () => {
  const invariants = [
    { name: 'kept', holds: "select count(*) = 1 from pg_database where datname = 'new'" },
  ];
  const { result, history } = await run(
    { init, invariants },
    {
      "app@shop insert into t values ('a') returning current_user || current_database()": 'appshop',
      "app@postgres select 1 from pg_database where datname = 'new'": null,
      'app@shop select id || current_catalog from shop.public.t': 'ashop',
      'app@postgres select id from shop.public.t': '0A000',
      'app@postgres create database new': null,
      'other@postgres create database new': '42P04',
      'app@new delete from t returning id': 'a',
    },
    faults,
  );
  expect(result.verdict).toBe('pass');
  expect(history.observed.of('sql')[0]).toMatchObject({ database: 'db', databaseName: 'shop' });
  expect(result.standIns.at(-1).message).toContain('"shop" and "new" shared their tables');
});

it('gives a listed database its own tables, flows and invariants', async () => {
  const invariants = [{ name: 'shown', holds: "select false, string_agg(id, '') as ids from t" }];
  const flows = ['orders', 'shop'].map((name) =>
    flow({ from: { report: name }, to: { sql: 'table t', database: `db/${name}` }, id }),
  );
  const { result } = await run(
    { init, databases: { orders: { init, invariants }, users: {} } },
    {
      "app@orders insert into t values ('a') returning id": 'a',
      "app@shop insert into t values ('b') returning id": 'b',
      'app@users table t': '42P01',
      "app@postgres select 1 from pg_database where datname = 'users'": 1,
    },
    { expect: flows, ...faults },
  );
  expect(result.violations).toMatchObject([{ about: { row: '{"ids":"a"}' } }]);
});

it("runs a container's init script", async () => {
  const container = String.raw`
    create user app password 'x'; create user guest;
    drop database if exists a;
    create database a with template = template0 locale = 'de_DE.utf8' owner = app;
    select 'create database b' where not exists (select from pg_database where datname = 'b')\gexec
    grant all privileges on database b to app;
    alter database b set search_path = own;
    \c a
    create table t as select current_database() as id;
    \connect "b";
    create schema own; create table t (id text);
    select 'insert into t values (7)' \gexec`;
  await run(
    { init: container },
    {
      'app@a table t': 'a',
      'app@a create table u ()': null,
      'app@b select current_schema || id from t': 'own7',
      'guest@a table t': '42501',
    },
  );
});

it('loads a dump, and statements that need a transaction or cannot have one', async () => {
  const dump = `\\restrict x\n\\connect shop\nselect set_config('search_path', '', false);
    create table public.t (id text); alter table public.t owner to shop;
    copy public.t (id) from stdin;\nit's;\n\\N\n\\.\n\\unrestrict x`;
  const migrations = [
    "create index concurrently on t (id); vacuum; lock table t; create type e as enum ('a')",
    "alter type e add value 'b'; insert into t values ('b'::e); begin; delete from t; rollback",
  ];
  await run(
    { init: [dump, ...migrations] },
    { "shop@shop select string_agg(id, '') from t": "it's;b" },
  );
});

it('has the usual extensions, and repeats their random values', async () => {
  const creates = ['uuid-ossp', 'pgcrypto', 'citext', 'pg_trgm'].map((name) => [
    `a@b create extension "${name}"`,
    null,
  ]);
  const steps = {
    ...Object.fromEntries(creates),
    "a@b select 'A'::citext = 'a' and 'word' % 'words'": true,
    "a@b select concat(uuid_generate_v1(), uuid_generate_v4(), gen_random_bytes(8), crypt('a', gen_salt('bf')))":
      expect.stringMatching(/.{100}/),
  };
  const value = async () => (await run({}, steps)).history.processes.reports.at(-1).facts;
  expect(await value()).toEqual(await value());
});

it('names the field and the line of an error', async () => {
  expect(() => postgres({ databases: { '': {} } })).toThrow('databases: expected names');
  expect(() => postgres({ init: '\n\\i other.sql' })).toThrow(/init: psql's \\i .*line 2/);
  await expect(run({ databases: { a: { init: 'select 1;\ntable u' } } }, {})).rejects.toThrow(
    'machines.db.databases.a.init: relation "u" does not exist (line 2)',
  );
  await expect(run({ init: 'begin; select 1' }, {})).rejects.toThrow('add COMMIT');
});
