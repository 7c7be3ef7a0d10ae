/** Twenty concurrent transactions through the pool of each client. Every fourth rolls back. */

import { PrismaPg } from '@prisma/adapter-pg';
import { sql as drizzleSql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import createKnex from 'knex';
import { Kysely, PostgresDialect } from 'kysely';
import { report } from 'ordeal/process';
import pg from 'pg';
import postgres from 'postgres';
import { DataSource } from 'typeorm';
import { PrismaClient } from './prisma.mjs';

const url = process.env.DATABASE_URL;
const pool = new pg.Pool({ max: 4, ssl: true });
const kysely = new Kysely({ dialect: new PostgresDialect({ pool }) });
const [sql, unprepared] = [postgres(url), postgres(url, { prepare: false })];
const typeorm = await new DataSource({ type: 'postgres', url }).initialize();
const knex = createKnex({ client: 'pg', connection: url });
const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) });
const clients = {
  knex: (id, then) => knex.transaction((tx) => tx('t').insert({ id }).then(then)),
  prisma: (id, then) => prisma.$transaction((tx) => tx.t.create({ data: { id } }).then(then)),
  drizzle: (id, then) =>
    drizzle(pool).transaction((tx) =>
      tx.execute(drizzleSql`insert into t values (${id})`).then(then),
    ),
  kysely: (id, then) =>
    kysely.transaction().execute((tx) => tx.insertInto('t').values({ id }).execute().then(then)),
  'postgres.js': (id, then) => sql.begin((tx) => tx`insert into t values (${id})`.then(then)),
  unprepared: (id, then) => unprepared.begin((tx) => tx`insert into t values (${id})`.then(then)),
  typeorm: (id, then) =>
    typeorm.transaction((tx) => tx.query('insert into t values ($1)', [id]).then(then)),
};
await Promise.allSettled(
  Object.entries(clients).flatMap(([name, insert]) =>
    Array.from({ length: 20 }, (_, n) => insert(name, () => n % 4 || Promise.reject(new Error()))),
  ),
);
const rows = await sql`select id, count(*)::int from t group by id`;
report('counts', Object.fromEntries(rows.map(({ id, count }) => [id, count])));
process.exit(0);
