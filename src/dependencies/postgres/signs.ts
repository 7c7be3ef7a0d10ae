/** How `init` recognizes it in a project. */

import { joinBytes } from '../../base/bytes.ts';
import type { Host } from '../../host/host.ts';
import type { DependencySigns } from '../../services/signs.ts';
import { postgres } from './postgres.ts';
import * as wire from './wire.ts';

export const postgresSigns: DependencySigns = {
  kind: 'postgres',
  machine: 'db',
  port: 5432,
  images: /(^|\/)((example-)?postgres(ql)?|postgis|pgvector|timescaledb(-ha)?)$/,
  clients:
    /org\.postgresql|psycopg|asyncpg|pg8000|jackc\/pgx|lib\/pq\b|driver\/postgres|go-pg\/|pgdriver/,
  packages: [
    'pg',
    'postgres',
    'pg-promise',
    'pg-pool',
    'slonik',
    '@prisma/adapter-pg',
    'prisma:postgresql',
    '@mikro-orm/postgresql',
  ],
  adapters: [
    'typeorm',
    '@nestjs/typeorm',
    'drizzle-orm',
    'knex',
    'sequelize',
    'sequelize-typescript',
    '@nestjs/sequelize',
    '@fastify/postgres',
  ],
  variables: /POSTGRES|^PG|(^|_)PG(_|$)/,
  isDatabase: true,
  schemes: ['postgres', 'postgresql'],
  sqlLogin: (env) => {
    const user = env.POSTGRES_USER || env.POSTGRESQL_USERNAME || 'postgres';
    return { user, database: env.POSTGRES_DB || env.POSTGRESQL_DATABASE || user };
  },
  setting: (variable) => (/^(DB|DATABASE)_(DIALECT|TYPE)$/.test(variable) ? 'postgres' : undefined),
  // The length of the start-up message includes itself.
  speaks: (bytes) =>
    bytes.length >= 8 && bytes.length < 65_536 && bytes.readUInt32BE(0) === bytes.length,
  declare: postgres,
  serverOf({ image, env, option }) {
    const user = env.POSTGRES_USER || env.POSTGRESQL_USERNAME || env.POSTGRESQL_USER;
    const database = env.POSTGRES_DB || env.POSTGRESQL_DATABASE || env.POSTGRES_DATABASE;
    const isDurable = option('synchronous_commit') !== 'off';
    return {
      port: option('-p') || option('port') || env.PGPORT || env.POSTGRESQL_PORT_NUMBER,
      login: {
        user,
        password: env.POSTGRES_PASSWORD || env.POSTGRESQL_PASSWORD,
        database: database || (image.includes('bitnami') ? undefined : user),
      },
      isDurable,
      survivesPowerLoss: isDurable && ![option('fsync'), env.POSTGRESQL_FSYNC].includes('off'),
    };
  },
  readTable,
};

function readTable(
  client: Host,
  host: string,
  table: string,
  database = 'postgres',
): Promise<string[]> {
  return new Promise((resolve) => {
    const chunks: Uint8Array[] = [];
    const onData = (bytes: Uint8Array): void => {
      chunks.push(bytes);
      const { messages } = wire.splitMessages(joinBytes(chunks));
      if (messages.filter((one) => wire.typeOf(one) === 'Z').length < 2) return;
      resolve(wire.rowsOf(messages).map(([row]) => row!));
      connection.close();
    };
    const connection = client.network.connect(
      { host, port: 5432 },
      { onData, onClose: () => resolve([]) },
    );
    // The start-up message has no type.
    connection.write(
      wire.messageOf('-', 3 << 16, 'user', 'postgres', 'database', database, '').slice(1),
    );
    connection.write(wire.query(`select row_to_json(ordeal) from ${table} ordeal limit 5000`));
  });
}
