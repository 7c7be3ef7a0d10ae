/** How `init` recognizes it in a project. */
import type { Host } from '../../host/host.ts';
import type { DependencySigns } from '../../services/signs.ts';
import { ownLogin } from './connection.ts';
import { mysql } from './mysql.ts';
import { defaultDatabase, port } from './options.ts';
import { parserFor, textRows } from './response.ts';
import { jsonOf } from './values.ts';
import { command, lengthOf, loginPacket, query } from './wire.ts';

export const mysqlSigns: DependencySigns = {
  kind: 'mysql',
  machine: 'db',
  port,
  images: /(^|\/)((example-)?mysql(-server)?|mariadb|percona(-server)?)$/,
  clients: /mysql-connector|mariadb-java|pymysql|aiomysql|asyncmy|mysqlclient|driver\/mysql/i,
  packages: [
    'mysql2',
    'mysql',
    'mariadb',
    '@fastify/mysql',
    '@mikro-orm/mysql',
    '@prisma/adapter-mariadb',
  ],
  adapters: [
    'typeorm',
    '@nestjs/typeorm',
    'drizzle-orm',
    'knex',
    'sequelize',
    'sequelize-typescript',
    '@nestjs/sequelize',
  ],
  variables: /MYSQL|MARIA/,
  isDatabase: true,
  schemes: ['mysql', 'mariadb'],
  sqlDialect:
    /AUTO_INCREMENT|\bENGINE\s*=\s*(InnoDB|MyISAM)|create\s+table\s+(if not exists\s+)?`/i,
  sqlLogin: (env) => ({
    user: env.MYSQL_USER || env.MARIADB_USER || 'root',
    database: env.MYSQL_DATABASE || env.MARIADB_DATABASE || defaultDatabase,
  }),
  setting: (variable) => (/^(DB|DATABASE)_(DIALECT|TYPE)$/.test(variable) ? 'mysql' : undefined),
  // Its clients wait for a greeting, so only the port tells.
  speaks: () => false,
  declare: mysql,
  serverOf({ env, option }) {
    const value = (name: string): string | undefined =>
      env[`MARIADB_${name}`] || env[`MYSQL_${name}`];
    const account =
      value('ROOT_PASSWORD') || !value('USER')
        ? { user: value('ROOT_USER'), password: value('ROOT_PASSWORD') }
        : { user: value('USER'), password: value('PASSWORD') };
    const flushes = option('innodb-flush-log-at-trx-commit') ?? '1';
    return {
      port: option('port') || value('TCP_PORT') || value('PORT_NUMBER'),
      login: { ...account, database: value('DATABASE') },
      isDurable: flushes !== '0',
      survivesPowerLoss: flushes === '1',
    };
  },
  readTable,
};

function readTable(client: Host, host: string, table: string, database = ''): Promise<string[]> {
  return new Promise((resolve) => {
    const requests = [
      loginPacket('root', ownLogin(database)),
      query(`select * from ${table} limit 5000`),
    ];
    let unread = Buffer.alloc(0);
    const onData = (bytes: Uint8Array): void => {
      unread = Buffer.concat([unread, bytes]);
      if (requests.length > 0) {
        if (lengthOf(unread) === null) return;
        unread = Buffer.alloc(0);
        connection.write(new Uint8Array(requests.shift()!));
        return;
      }
      const response = parserFor(command.query)(unread)?.value;
      if (response === undefined) return;
      resolve(textRows(response).map((row) => jsonOf(row, response.columns)));
      connection.close();
    };
    const connection = client.network.connect(
      { host, port },
      { onData, onClose: () => resolve([]) },
    );
  });
}
